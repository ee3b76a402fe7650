package node

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/store/audit"
)

// lossyLink lets a test discard the answers that a client receives.
type lossyLink struct {
	http.RoundTripper
	lose func(route string) bool
}

func (l lossyLink) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := l.RoundTripper.RoundTrip(r)
	if err != nil || resp.StatusCode != http.StatusOK {
		return resp, err
	}
	body, err := io.ReadAll(resp.Body)
	resp.Body.Close()
	if err != nil || l.lose(r.URL.Path) {
		return nil, errors.New("the answer was lost")
	}
	resp.Body = io.NopCloser(bytes.NewReader(body))
	return resp, nil
}

// lossyClient calls the running voters as the member in a directory, or without a certificate if dir is empty.
func (l *life) lossyClient(dir string, lose func(route string) bool) (_ *api.Client, done func()) {
	l.t.Helper()
	dialing := transport.DialerConfig{Base: l.dialer(), Now: l.now}
	roots := l.roots()
	if dir != "" {
		c := l.credential(dir)
		dialing.Credentials = frozen{c}
		roots = c.Roots()
	}
	dialing.Verifier = identity.NewVerifier(identity.Trust{Cluster: "test", Roots: roots, Now: l.now})
	h := transport.NewDialer(dialing).HTTPClient(nil)
	lossy := &http.Client{Transport: lossyLink{h.Transport, lose}}
	return api.NewClient(api.ClientConfig{HTTP: lossy, Addresses: l.calling("").Addresses, WaitOnOverload: true}), h.CloseIdleConnections
}

// user lets a user join, and returns the user's directory and member name.
func (l *life) user(role string) (dir, name string) {
	l.t.Helper()
	l.joins++
	dir = l.data(fmt.Sprintf("%s-%d", role, l.joins))
	l.joinAs(role, "", "", dir)
	return dir, role + "-" + l.credential(dir).Identity().ID.String()[:16]
}

func (l *life) credential(dir string) *identity.Credential {
	l.t.Helper()
	c, err := identity.OpenDir(identity.OS, datadir.Dir(dir).Identity()).Load("test")
	check(l.t, err)
	return c
}

// serves returns an error unless a node answers the holder of a credential.
func (l *life) serves(node string, as *identity.Credential) error {
	client, done := l.clientAt(l.node(node), as)
	defer done()
	_, err := client.Cluster.Status(l.ctx, &rppv1.StatusRequest{})
	if fault.Is(err, fault.CodeNoLeader) { // A worker has admitted a validator, and refers it to the leader.
		return nil
	}
	return err
}

// records counts the records in a voter's audit log, both by action and by "action subject".
func (l *life) records(voter string) map[string]int {
	l.t.Helper()
	counts := map[string]int{}
	log := l.node(voter).Audit()
	for from := uint64(1); from <= log.Head().Sequence; from += audit.MaxScanCount {
		page, err := log.Scan(from, audit.MaxScanCount)
		check(l.t, err)
		for _, r := range page {
			counts[r.Action]++
			counts[r.Action+" "+r.Subject]++
		}
	}
	return counts
}

// auditCopyTime is how long the voters may take to copy each other's audit records.
const auditCopyTime = 6 * time.Second

// wantRecords checks the audit log of every voter, after the voters have had time to copy each other's records.
func (l *life) wantRecords(want map[string]int) {
	l.t.Helper()
	time.Sleep(auditCopyTime)
	for _, voter := range l.voters() {
		got := l.records(voter)
		for record, count := range want {
			if got[record] != count {
				l.fail("audit: %s has %d records of %q, want %d", voter, got[record], record, count)
			}
		}
	}
}
