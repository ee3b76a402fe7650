package api

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"io"
	"math/big"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// owners says that job 1 is tenant one's and job 2 tenant two's. It cannot look job 3 up, and it
// names a tenant for job 4, which it does not know.
type owners struct{ Jobs }

func (owners) Tenants(_ context.Context, id [digestBytes]byte) ([]string, bool, error) {
	switch id {
	case job(1):
		return []string{"one"}, true, nil
	case job(2):
		return []string{"two"}, true, nil
	case job(3):
		return nil, false, io.ErrClosedPipe
	}
	return []string{"one"}, false, nil
}

func callAs(role identity.Role, tenant string) context.Context {
	c := &call{caller: Caller{Identity: identity.Identity{Role: role, Tenant: tenant}}, route: routes[string(identity.ClusterStatus)]}
	return context.WithValue(context.Background(), callKey{}, c)
}

func TestTenantSeesOnlyItsOwnRunningJobs(t *testing.T) {
	s := new(Server)
	s.Jobs = owners{}
	for _, c := range []struct {
		caller context.Context
		shown  []bool
	}{{callAs(identity.Validator, "one"), []bool{true, false, false}}, {callAs(identity.Operator, ""), []bool{true, true, true}}} {
		devices := []*rppv1.Device{{Running: digest(1)}, {Running: digest(2)}, {Running: digest(4)}}
		if err := s.filterMembers(c.caller, []*rppv1.Member{{Devices: devices}}); err != nil {
			t.Fatal(err)
		}
		for i, d := range devices {
			if shown := d.Running != nil; shown != c.shown[i] {
				t.Errorf("%s, device %d: its job is shown: %v", CallerOf(c.caller).Role, i, shown)
			}
		}
	}
}

func TestFailedLookupOfTenantsIsAnError(t *testing.T) {
	s, one := new(Server), callAs(identity.Validator, "one")
	s.Jobs = owners{}
	for name, err := range map[string]error{
		"a job":      s.checkJobVisible(one, digest(3)),
		"a decision": s.filterStatus(one, &rppv1.StatusResponse{Decisions: []*rppv1.Decision{{Job: digest(3)}}}),
		"a device":   s.filterMembers(one, []*rppv1.Member{{Devices: []*rppv1.Device{{Running: digest(3)}}}}),
	} {
		if !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestCallerOutsideTheMiddlewareIsAnonymous(t *testing.T) {
	if c := CallerOf(context.Background()); c.Role != identity.Anonymous {
		t.Errorf("%+v", c)
	}
}

// The caller has a role without any right, so a call that passes the check of its date is denied.
func TestCallerWithAnExpiredOrEarlyCertificateMayOnlyRenew(t *testing.T) {
	s := new(Server)
	s.Now = func() time.Time { return time.Unix(2000, 0) }
	for _, id := range []identity.Identity{{Role: 99, NotAfter: time.Unix(1000, 0)}, {Role: 99, NotAfter: time.Unix(3000, 0), Premature: true}} {
		s.Identity = func(context.Context) identity.Identity { return id }
		for action, want := range map[identity.Action]fault.Code{identity.JobGet: fault.CodeUnauthenticated, identity.PeerRenew: fault.CodeDenied} {
			r := httptest.NewRequest("POST", string(action), nil)
			err := s.serve(newResponseWriter(httptest.NewRecorder(), false), r, &call{route: routes[string(action)]})
			wantFault(t, err, want)
			if early := strings.Contains(err.Error(), "not valid yet"); early != (id.Premature && action != identity.PeerRenew) {
				t.Errorf("%s names the wrong cause: %v", action, err)
			}
		}
	}
}

// A connection that was opened with a valid certificate can outlast the renewal period if the clock jumps.
func TestRenewalPeriodEndsOnAnOpenConnection(t *testing.T) {
	expiry := time.Unix(1000, 0)
	s := new(Server)
	s.Now = func() time.Time { return expiry.Add(identity.ReturnMax + time.Second) }
	for _, role := range []identity.Role{identity.Operator, identity.Validator, identity.Auditor} {
		s.Identity = func(context.Context) identity.Identity { return identity.Identity{Role: role, NotAfter: expiry} }
		for _, action := range []identity.Action{identity.PeerRenew, identity.JobGet} {
			r := httptest.NewRequest("POST", string(action), nil)
			err := s.serve(newResponseWriter(httptest.NewRecorder(), false), r, &call{route: routes[string(action)]})
			wantFault(t, err, fault.CodeUnauthenticated)
			if !strings.Contains(err.Error(), "the renewal period of 30 days has passed") {
				t.Errorf("%s of the %s names the wrong cause: %v", action, role, err)
			}
		}
	}
}

func TestForwardedCallerNeedsAValidChain(t *testing.T) {
	certificate := func(padding int) []byte {
		key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
		template := &x509.Certificate{SerialNumber: big.NewInt(1), SubjectKeyId: make([]byte, padding)}
		der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
		if err != nil {
			t.Fatal(err)
		}
		return der
	}
	encode := base64.StdEncoding.EncodeToString
	good := encode(certificate(0))
	for _, c := range []struct {
		name    string
		action  identity.Action
		chain   []string
		verdict error
		role    identity.Role
		refusal string
	}{
		{name: "a valid chain", chain: []string{good}, role: identity.Operator},
		{name: "a join without a chain", action: identity.Join, role: identity.Anonymous},
		{name: "a join with a chain", action: identity.Join, chain: []string{good}, role: identity.Operator},
		{name: "no chain", refusal: "0 Rpp-Caller-Chain headers"},
		{name: "a chain that does not verify", chain: []string{good}, verdict: io.EOF, refusal: "EOF"},
		{name: "a long header", chain: []string{encode(make([]byte, chainBytesMax+3))}, refusal: headerChain + " is longer"},
		{name: "invalid base64 after a chain", chain: []string{good + "!"}, refusal: "base64"},
		{name: "no certificate", chain: []string{encode([]byte("text"))}, refusal: "x509"},
		{name: "an empty chain", chain: []string{""}, refusal: "has 0 certificates"},
		{name: "a long chain", chain: []string{encode(bytes.Repeat(certificate(0), chainLengthMax+1))}, refusal: "certificates, but must have"},
		{name: "a long certificate", chain: []string{encode(certificate(certificateBytesMax))}, refusal: "a certificate is longer"},
	} {
		s := new(Server)
		s.Now = time.Now
		s.Verify = func([]*x509.Certificate) (identity.Identity, error) {
			return identity.Identity{Role: identity.Operator}, c.verdict
		}
		r := httptest.NewRequest("POST", "/", nil)
		r.Header.Set(headerForwarded, forwardedOnce)
		for _, chain := range c.chain {
			r.Header.Add(headerChain, chain)
		}
		caller, err := s.authenticateForwarded(r, identity.Identity{Role: identity.Voter, NotAfter: s.Now().Add(time.Hour)}, &route{action: c.action})
		if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) || caller.Role != c.role {
			t.Errorf("%s: a %s, %v; want a %s, %q", c.name, caller.Role, err, c.role, c.refusal)
		}
	}
}
