package majority

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// cluster is a state machine with one voter.
type cluster struct {
	*fsm.Machine
	t     *testing.T
	voter Voter
	index uint64
}

func voterOf(seed byte) (Voter, []byte) {
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
	spki := fsm.SPKI(key.Public().(ed25519.PublicKey))
	return Voter{ID: fsm.NodeIDOf(spki), Key: key, Build: "build"}, spki
}

func newCluster(t *testing.T) *cluster {
	v, spki := voterOf(1)
	c := &cluster{Machine: fsm.NewMachine("c", func(err error) { t.Error(err) }), t: t, voter: v, index: 1}
	c.SetVoters(1, []fsm.NodeID{v.ID})
	c.commit(&fsm.PutMember{NodeID: v.ID, Name: "v", Role: fsm.RoleVoter, PublicKey: spki})
	return c
}

func (c *cluster) commit(command fsm.Command) {
	c.t.Helper()
	*command.CommandHeader() = fsm.Header{NowMS: 1, Actor: "test"}
	data, err := fsm.Encode(command)
	if err != nil {
		c.t.Fatal(err)
	}
	c.index++
	if r := c.Apply(c.index, data).(fsm.Result); r.Err != nil {
		c.t.Fatal(r.Err)
	}
}

func requestOf(name, file string) ReceiptRequest {
	return ReceiptRequest{Job: fsm.JobIDOf([]byte(name)), File: []byte(file), Digest: blake3.Sum256([]byte(file))}
}

func (c *cluster) submit(name string) ReceiptRequest {
	c.commit(&fsm.SubmitJob{Tenant: "t", IdempotencyKey: name, Statement: fsm.Statement{Spec: []byte(name)}})
	return requestOf(name, "proof")
}

func (c *cluster) open(request ReceiptRequest) (b *Ballot, err error) {
	c.View(func(s *fsm.State) { b, err = c.voter.Open(s, request) })
	return b, err
}

func (c *cluster) receipt(request ReceiptRequest) (fsm.Receipt, error) {
	return c.voter.Receipt(context.Background(), c.Machine, request, func() error { return nil }, func(*fsm.Job) error { return nil })
}

func (c *cluster) check(request ReceiptRequest, r fsm.Receipt) (err error) {
	c.View(func(s *fsm.State) { err = CheckReceipt(s, request, r) })
	return err
}

func TestVoterSignsOnlyWhatIsStoredAndVerified(t *testing.T) {
	c := newCluster(t)
	request, rejection := c.submit("job"), &Rejection{Code: "V001"}
	for name, x := range map[string]struct {
		tell func(*Ballot)
		want error
	}{
		"nothing yet":   {func(*Ballot) {}, ErrPending},
		"only stored":   {func(b *Ballot) { b.Stored(nil) }, ErrPending},
		"only verified": {func(b *Ballot) { b.Verified(nil) }, ErrPending},
		"a disk error":  {func(b *Ballot) { b.Verified(nil); b.Stored(io.EOF) }, io.EOF},
		"a false proof": {func(b *Ballot) { b.Stored(nil); b.Verified(rejection) }, rejection},
		"both":          {func(b *Ballot) { b.Stored(nil); b.Verified(nil) }, nil},
	} {
		b, err := c.open(request)
		if err != nil {
			t.Fatal(err)
		}
		x.tell(b)
		if r, err := b.Receipt(); !errors.Is(err, x.want) || (c.check(request, r) == nil) != (x.want == nil) {
			t.Errorf("%s: %v, want %v; the receipt: %v", name, err, x.want, c.check(request, r))
		}
	}
}

func TestVoterJudgesOnlyLiveAndReleasedJobs(t *testing.T) {
	c := newCluster(t)
	released, cancelled := c.submit("released"), c.submit("cancelled")
	r, err := c.receipt(released)
	if err != nil {
		t.Fatal(err)
	}
	c.commit(&fsm.ReleaseJob{Job: released.Job, ProofDigest: released.Digest, ProofBytes: 5, Assembler: c.voter.ID, Receipts: []fsm.Receipt{r}})
	c.commit(&fsm.CancelJob{Tenant: "t", IdempotencyKey: "cancelled"})
	if _, err := c.open(released); err != nil {
		t.Errorf("a released job: %v", err)
	}
	for _, request := range []ReceiptRequest{cancelled, requestOf("unknown", "proof")} {
		if _, err := c.open(request); !fault.Is(err, fault.CodeNoJob) {
			t.Errorf("job %s: %v", request.Job, err)
		}
	}
}

func TestForgedReceiptsAreRefused(t *testing.T) {
	c := newCluster(t)
	request, other := c.submit("job"), c.submit("other")
	good, err := c.receipt(request)
	if err != nil {
		t.Fatal(err)
	}
	as := func(change func(*fsm.Receipt)) fsm.Receipt {
		r := good
		change(&r)
		return r
	}
	stranger, _ := voterOf(2)
	keyless := []byte("no Ed25519 key")
	c.commit(&fsm.PutMember{NodeID: fsm.NodeIDOf(keyless), Name: "w", Role: fsm.RoleWorker, PublicKey: keyless})
	c.voter.Key = stranger.Key
	foreign, _ := c.receipt(request)
	for name, err := range map[string]error{
		"of another proof":        c.check(requestOf("job", "another proof"), good),
		"of another job":          c.check(other, good),
		"of an unknown job":       c.check(requestOf("unknown", "proof"), good),
		"of another build":        c.check(request, as(func(r *fsm.Receipt) { r.Build = "other" })),
		"by no member":            c.check(request, as(func(r *fsm.Receipt) { r.Voter = stranger.ID })),
		"by a member without key": c.check(request, as(func(r *fsm.Receipt) { r.Voter = fsm.NodeIDOf(keyless) })),
		"signed by another key":   c.check(request, foreign),
	} {
		if !fault.Is(err, fault.CodeReceipts) {
			t.Errorf("a receipt %s: %v", name, err)
		}
	}
}

func TestFileMustMatchItsDigest(t *testing.T) {
	request := requestOf("job", "proof")
	if err := request.Check(); err != nil {
		t.Error(err)
	}
	if request.File[0]++; !fault.Is(request.Check(), fault.CodeCorrupt) {
		t.Errorf("a changed file: %v", request.Check())
	}
}

// The leader's question may be faster than the log.
func TestVoterWaitsForTheJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		time.AfterFunc(time.Second, func() { c.submit("late") })
		if _, err := c.receipt(requestOf("late", "proof")); err != nil {
			t.Error(err)
		}
		if _, err := c.receipt(requestOf("never", "proof")); !fault.Is(err, fault.CodeNoJob) {
			t.Errorf("a job that never comes: %v", err)
		}
	})
}
