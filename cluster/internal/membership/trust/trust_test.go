package trust

import (
	"crypto/ed25519"
	"crypto/rand"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

var update = flag.Bool("update", false, "write the golden file again")

// cluster has the longest name, which gives the largest certificates.
var cluster = strings.Repeat("c", identity.MaxClusterBytes)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

const (
	voter byte = iota + 1
	worker
	validator
	removed
	stranger
)

func keyOf(holder byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(slices.Repeat([]byte{holder}, ed25519.SeedSize))
}

func idOf(holder byte) []byte {
	id := identity.NodeIDOf(keyOf(holder).Public().(ed25519.PublicKey))
	return id[:]
}

func sample() *internalv1.TrustRecord {
	user := userEntry(fsm.NodeID(idOf(validator)), fsm.RoleValidator, "acme")
	return &internalv1.TrustRecord{
		Index: 7, ListsWorkers: true,
		Voters: [][]byte{idOf(voter)}, Workers: [][]byte{idOf(worker)}, Users: [][]byte{user[:]}, Removed: [][]byte{idOf(removed)},
	}
}

func TestDecide(t *testing.T) {
	event := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	now := event.Add(-time.Hour)
	clock := func() time.Time { return now }
	root := must(identity.NewRoot(cluster, clock, rand.Reader))
	issuer := func(parent *identity.CA, owner byte) *identity.CA {
		key := must(identity.NewKey(rand.Reader))
		chain := must(parent.IssueIssuer(must(identity.NewCSR(key)), identity.NodeID(idOf(owner))))
		return must(identity.NewIssuer(cluster, key, chain, parent.Chain()[len(parent.Chain())-1:], clock, rand.Reader))
	}
	present := issuer(root, voter)
	stolen := issuer(root, removed)
	lost := issuer(root, stranger)
	now = event.Add(time.Hour)
	fresh := issuer(must(root.Succeed()), stranger)

	own := sample()
	shared := sample()
	shared.ExposedUntilMs = event.UnixMilli()
	recovered := sample()
	recovered.RecoveredMs = event.UnixMilli()
	as := func(role identity.Role) identity.Grant { return identity.Grant{Role: role} }
	of := func(tenant string) identity.Grant { return identity.Grant{Role: identity.Validator, Tenant: tenant} }
	// through is the grant of a stranger. The first of these voters admitted the second, and the last admitted the stranger.
	through := func(voters ...byte) identity.Grant {
		grant := as(identity.Voter)
		for i, admitted := range append(slices.Clone(voters[1:]), stranger) {
			key := keyOf(voters[i])
			sponsor := must(identity.NewCredential(cluster, key, must(stolen.Issue(must(identity.NewCSR(key)), grant)), root.Chain()))
			grant.Sponsorship = sponsor.Sponsor(identity.NodeID(idOf(admitted)))
		}
		return grant
	}
	for name, c := range map[string]struct {
		record   *internalv1.TrustRecord
		issuer   *identity.CA
		holder   byte
		grant    identity.Grant
		expected bool
		want     Verdict
	}{
		"a removed voter in Raft's configuration":     {shared, fresh, removed, as(identity.Voter), true, Removed},
		"a new voter in Raft's configuration":         {shared, stolen, stranger, as(identity.Voter), true, Admitted},
		"a member under a stolen issuer":              {own, stolen, validator, of("acme"), false, Admitted},
		"a member with another tenant":                {own, stolen, validator, of("zeta"), false, Unknown},
		"a member with another role":                  {own, stolen, worker, as(identity.Operator), false, Unknown},
		"a stranger under a stolen issuer":            {own, stolen, stranger, as(identity.Operator), true, Unknown},
		"a stranger under a thief's issuer":           {own, issuer(stolen, voter), stranger, as(identity.Voter), false, Unknown},
		"a newcomer under a present voter's issuer":   {own, present, stranger, as(identity.Voter), false, Admitted},
		"a stranger under the shared issuer":          {shared, present, stranger, as(identity.Voter), false, Unknown},
		"a stranger under a new child of that issuer": {shared, issuer(present, voter), stranger, as(identity.Voter), false, Unknown},
		"a newcomer under an issuer of a new root":    {shared, fresh, stranger, as(identity.Voter), false, Admitted},
		"a voter that a member sponsors":              {shared, stolen, stranger, through(removed, voter), false, Admitted},
		"a voter of the eighth generation":            {shared, stolen, stranger, through(voter, 11, 12, 13, 14, 15, 16, 17), false, Admitted},
		"a voter that a removed voter sponsors":       {shared, stolen, stranger, through(voter, removed, 11), false, Unknown},
		"a voter that a worker sponsors":              {shared, stolen, stranger, through(worker), false, Unknown},
		"a voter with another voter's sponsorship":    {shared, stolen, 11, through(voter), false, Unknown},
		"a stranger under a postdated, stolen issuer": {shared, issuer(root, removed), stranger, as(identity.Operator), false, Unknown},
		"a retired worker":                            {shared, fresh, stranger, as(identity.Worker), false, Unknown},
		"a stranger under a lost voter":               {recovered, lost, stranger, as(identity.Operator), false, Unknown},
		"a stranger under a new child of its issuer":  {recovered, issuer(lost, voter), stranger, as(identity.Operator), false, Unknown},
		"a member under a lost voter":                 {recovered, lost, worker, as(identity.Worker), false, Admitted},
		"the operator of the recovered voter":         {recovered, present, stranger, as(identity.Operator), false, Admitted},
		"a worker before the first record":            {&internalv1.TrustRecord{}, present, stranger, as(identity.Worker), false, Admitted},
	} {
		chain := must(c.issuer.Issue(must(identity.NewCSR(keyOf(c.holder))), c.grant))
		id := must(identity.NewVerifier(identity.Trust{Cluster: cluster, Roots: root.Chain(), Now: clock}).Client(chain))
		if got := New(c.record).Decide(id, c.expected); got != c.want {
			t.Errorf("%s: verdict %d, want %d", name, got, c.want)
		}
	}
}

func TestContinues(t *testing.T) {
	for name, edit := range map[string]func(*internalv1.TrustRecord){
		"later":             func(*internalv1.TrustRecord) {},
		"not later":         func(m *internalv1.TrustRecord) { m.Index-- },
		"of another log":    func(m *internalv1.TrustRecord) { m.RecoveredMs = 1 },
		"without a removal": func(m *internalv1.TrustRecord) { m.Removed = nil },
	} {
		next := sample()
		next.Index++
		edit(next)
		if got := New(next).Continues(New(sample())); got != (name == "later") {
			t.Errorf("a record that is %s continues the record: %t", name, got)
		}
	}
}

func TestFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "trust.bin")
	if err := New(sample()).Save(identity.OS, path); err != nil {
		t.Fatal(err)
	}
	file := must(os.ReadFile(path))
	testenv.Golden(t, "testdata/trust.v1.bin", file, *update)
	if got := must(Load(identity.OS, path)); !proto.Equal(got.Message(), sample()) {
		t.Errorf("loaded %v", got.Message())
	}
	for i := range file {
		flipped := slices.Clone(file)
		flipped[i] ^= 1
		for _, damaged := range [][]byte{flipped, file[:i]} {
			if err := os.WriteFile(path, damaged, 0o600); err != nil {
				t.Fatal(err)
			}
			if _, err := Load(identity.OS, path); !fault.Is(err, fault.CodeIdentityFile) {
				t.Fatalf("damage at byte %d: %v", i, err)
			}
		}
	}
}

func TestReportsCarryTheRecordOnlyWhenItChanges(t *testing.T) {
	leader, held := New(sample()), New(&internalv1.TrustRecord{})
	for round := range 2 {
		digest := held.Digest()
		answer := leader.Update(digest[:])
		held = held.Updated(answer)
		if held.Digest() != leader.Digest() || (answer.Record != nil) != (round == 0) {
			t.Errorf("round %d: the answer %v gives the record %v", round, answer, held.Message())
		}
	}
}
