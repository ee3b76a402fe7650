package node

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/trust"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
)

// What keeps a newcomer out, each with its code.
func TestRefusedNewcomers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 2)
		token := func(req *rppv1.CreateTokenRequest) identity.Token { k, _ := w.newToken(req); return k }
		worker := &rppv1.CreateTokenRequest{Role: "worker"}

		short := token(&rppv1.CreateTokenRequest{Role: "worker", TtlMs: 300})
		revoked, id := w.newToken(worker)
		if _, err := w.op.Cluster.RevokeToken(ctx, &rppv1.RevokeTokenRequest{Id: id}); err != nil {
			t.Fatal(err)
		}
		otherCluster, otherRoot, otherSecret, asVoter := token(worker), token(worker), token(worker), token(worker)
		otherCluster.Cluster = "elsewhere"
		otherRoot.Root[3] ^= 1
		otherSecret.Secret[3] ^= 1
		asVoter.Role = identity.Voter
		forged := token(worker)
		forged.ID[0] ^= 1
		asPerson := token(worker)
		asPerson.Role = identity.Validator
		slow := w.joining(short, "late")
		slow.Now = func() time.Time { return time.Now().Add(-time.Minute) } // its own clock says that there is time
		time.Sleep(350 * time.Millisecond)

		for name, c := range map[string]struct {
			j     bootstrap.Joining
			codes []fault.Code
		}{
			"expired by its own clock":       {w.joining(short, "late"), []fault.Code{fault.CodeTokenExpired}},
			"expired by the cluster's clock": {slow, []fault.Code{fault.CodeTokenExpired}},
			"revoked":                        {w.joining(revoked, "late"), []fault.Code{fault.CodeToken}},
			"of another cluster":             {w.joining(otherCluster, "late"), []fault.Code{fault.CodeWrongCluster, fault.CodeUnreachable}},
			"of another root":                {w.joining(otherRoot, "late"), []fault.Code{fault.CodeUnauthenticated}},
			"with another secret":            {w.joining(otherSecret, "late"), []fault.Code{fault.CodeToken}},
			"with another name":              {w.joining(forged, "late"), []fault.Code{fault.CodeToken}},
			"a name that is taken":           {w.joining(token(worker), "voter-1"), []fault.Code{fault.CodeField, fault.CodeNameTaken}},
			"no name":                        {w.joining(token(worker), ""), []fault.Code{fault.CodeField}},
			"a name that is a device's":      {w.joining(token(worker), "worker-1/0"), []fault.Code{fault.CodeField}},
			"a bad name under another role":  {w.joining(asPerson, "worker-1/0"), []fault.Code{fault.CodeField}},
			"a voter with a worker's token":  {w.joining(asVoter, "upstart"), nil},
		} {
			short, cancel := context.WithTimeout(ctx, 5*time.Second)
			err := join(short, c.j)
			cancel()
			if c.codes == nil {
				continue // looked at below
			}
			wantCode(t, name, err, c.codes...)
			if f := fault.Of(err); err != nil && f.Remedy == "" && f.Code != fault.CodeField {
				t.Errorf("%s: no remedy: %v", name, err)
			}
		}
		// The token's text does not make a voter: the cluster knows what it was made for.
		for _, m := range w.status().Members {
			if m.Name == "upstart" {
				if m.Role != "worker" {
					t.Errorf("a worker's token made a %s", m.Role)
				}
				w.remove(m.Name)
			}
			if m.Name == "late" || strings.Contains(m.Name, "/") {
				t.Errorf("%s got in", m.Name)
			}
		}
		// A directory that belongs to a cluster is not taken over.
		j := w.joining(token(worker), "worker-9")
		j.Data = w.data("worker-1")
		if err := join(ctx, j); err == nil || !strings.Contains(err.Error(), "already belongs to a cluster") {
			t.Errorf("into a member's directory: %v", err)
		}
	})
}

// A join that broke off is repeated with the same token, by the same newcomer only.
func TestJoinRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 2)
		k, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker"})
		j := w.joining(k, "again")
		full := j
		full.Disk = lostWrites{identity.OS}
		if err := join(ctx, full); err == nil {
			t.Fatal("it joined on a disk that writes nothing")
		}
		wantCode(t, "somebody else with the token", join(ctx, w.joining(k, "thief")), fault.CodeTokenSpent)
		if err := join(ctx, j); err != nil {
			t.Fatalf("the same newcomer again: %v", err)
		}
		// What was removed does not come back: neither by its certificate nor by a new token.
		w.remove("again")
		poll.Until(ctx, t, "its certificate is refused everywhere", 10*time.Second, func() error {
			for _, name := range w.names {
				c := w.callAt(j.Data, w.node(name).APIAddress())
				short, cancel := context.WithTimeout(ctx, time.Second)
				_, err := c.Cluster.Status(short, &rppv1.StatusRequest{})
				cancel()
				if err == nil {
					return fmt.Errorf("%s answers it", name)
				}
			}
			return nil
		})
		k, _ = w.newToken(&rppv1.CreateTokenRequest{Role: "worker"})
		if err := os.Remove(filepath.Join(j.Data, "member.json")); err != nil {
			t.Fatal(err)
		}
		j.Token = k
		wantCode(t, "its key with a new token", join(ctx, j), fault.CodeRevoked)
	})
}

// lostWrites keeps keys, and loses everything that a join brings.
type lostWrites struct{ identity.FS }

func (d lostWrites) WriteAtomic(path string, b []byte, mode os.FileMode) error {
	if strings.HasSuffix(path, "member.json") {
		return fmt.Errorf("%s: no space left on device", path)
	}
	return d.FS.WriteAtomic(path, b, mode)
}

// Neither a removed operator nor a token from before dual control lets anybody in.
func TestTokensEndWithTheirAuthority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		var people []*caller.Caller
		for range 3 {
			k, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "operator"})
			j := w.joining(k, "")
			if err := join(ctx, j); err != nil {
				t.Fatal(err)
			}
			people = append(people, w.callAt(j.Data))
		}
		made, err := people[0].Cluster.CreateToken(ctx, &rppv1.CreateTokenRequest{Role: "operator"})
		check(t, err)
		removed, err := w.op.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: people[0].Identity.ID.String()})
		if err != nil || !slices.Equal(removed.RevokedTokens, []string{made.Id}) {
			t.Fatalf("removing the operator: %v, %v", removed, err)
		}
		own, err := identity.ParseToken(made.Token)
		check(t, err)
		wantCode(t, "the token of a removed operator", join(ctx, w.joining(own, "")), fault.CodeToken)

		voter, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "voter"})
		worker, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker"})
		approvers := []string{people[1].Identity.ID.String(), people[2].Identity.ID.String()}
		if _, err := w.op.Control.SetApprovers(ctx, &rppv1.SetApproversRequest{Approvers: approvers}); err != nil {
			t.Fatal(err)
		}
		wantCode(t, "a voter's token from before dual control", join(ctx, w.joining(voter, "late")), fault.CodeToken)
		if err := join(ctx, w.joining(worker, "w")); err != nil {
			t.Errorf("a worker's token needs no approval: %v", err)
		}
	})
}

// TestFoundedBeforeOthersJoin: somebody may come as soon as there is a leader, before it is a
// member itself. The cluster is still one of this release.
func TestFoundedBeforeOthersJoin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := found(t).open("voter-1")
		for !n.Leading() {
			time.Sleep(time.Millisecond)
		}
		made, err := n.services.access.CreateToken(t.Context(), api.Caller{}, &rppv1.CreateTokenRequest{Role: "validator", Tenant: "acme"})
		check(t, err)
		_, key, err := ed25519.GenerateKey(rand.Reader)
		check(t, err)
		csr, err := identity.NewCSR(key)
		check(t, err)
		if _, err := n.services.admission.Join(t.Context(), api.Caller{}, &internalv1.JoinRequest{Token: made.Token, Csr: csr}); err != nil {
			t.Fatal(err)
		}
		if v := n.view.LogVersion(); v != fsm.CommandVersion {
			t.Errorf("version %d of the log is in force, want %d", v, fsm.CommandVersion)
		}
	})
}

// A script can join a voter, remove it and join another before the founder's first round of upkeep. The removal
// exposes the issuer, so the second voter accepts only the voters that its first trust record lists.
func TestEarlyVoterAcceptsTheFounderAfterARemoval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := found(t).open("voter-1")
		for !n.Leading() {
			time.Sleep(time.Millisecond)
		}
		joinVoter := func(name string) *internalv1.JoinResponse {
			made, err := n.services.access.CreateToken(t.Context(), api.Caller{}, &rppv1.CreateTokenRequest{Role: "voter"})
			check(t, err)
			_, key, err := ed25519.GenerateKey(rand.Reader)
			check(t, err)
			csr, err := identity.NewCSR(key)
			check(t, err)
			joined, err := n.services.admission.Join(t.Context(), api.Caller{}, &internalv1.JoinRequest{
				Token: made.Token, Csr: csr, Name: name, ApiAddress: name + ":7400",
			})
			check(t, err)
			return joined
		}
		joinVoter("b")
		_, err := n.services.members.Remove(t.Context(), api.Caller{}, &rppv1.RemoveRequest{Node: "b", Force: true})
		check(t, err)
		record := trust.New(joinVoter("c").Trust)
		chain, err := x509.ParseCertificates(slices.Concat(n.identity.Keeper.Certificate().Certificate...))
		check(t, err)
		founder, err := n.identity.Trust.Server(chain)
		check(t, err)
		check(t, record.Decide(founder, false).Err(founder))
	})
}

func TestOperatorConfiguresAClusterThatHasJustStarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := found(t).open("voter-1")
		for !n.Leading() {
			time.Sleep(time.Millisecond)
		}
		settings := &rppv1.CircuitSettings{Enabled: true, FloorConjecturedBits: 80}
		_, err := n.services.circuits.Configure(t.Context(), api.Caller{}, &rppv1.ConfigureCircuitsRequest{Settings: settings})
		check(t, err)
	})
}

// TestFirstOperatorRenews: nobody else could let anybody in when its certificate has ended.
func TestFirstOperatorRenews(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 0)
		n := w.leader()
		c, err := identity.OpenDir(identity.OS, datadir.Dir(datadir.OperatorDir(w.data("voter-1"))).Identity()).Load("test")
		check(t, err)
		csr, err := identity.NewCSR(c.Key())
		check(t, err)
		resp, err := n.services.authority.Renew(t.Context(), api.Caller{Identity: c.Identity()}, &internalv1.RenewRequest{Csr: csr})
		check(t, err)
		chain, err := identity.ParseChain(resp.Chain)
		check(t, err)
		if id, err := n.identity.Trust.Client(chain); err != nil || id.ID != c.Identity().ID || id.Role != identity.Operator {
			t.Errorf("renewed as %v: %v", id, err)
		}
	})
}
