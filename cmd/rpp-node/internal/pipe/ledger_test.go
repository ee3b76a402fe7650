package pipe

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/usercircuit/custom"
)

const mib = 1 << 20

// countedKey counts its evictions.
type countedKey int

func (*countedKey) Circuit() custom.Circuit { return nil }

// ledgerRig drives a ledger in virtual time.
type ledgerRig struct {
	ledger
	reading
	grants           map[*claim]grant // the latest grant of each call
	builds, reclaims int
}

// newLedgerRig has a limit that leaves so many MiB for keys and calls.
func newLedgerRig(limit int64) *ledgerRig {
	b := newBudget(nil)
	b.setLimit(baseBytes + limit*mib)
	return &ledgerRig{ledger: b.ledger, reading: reading{now: time.Unix(1, 0)}, grants: map[*claim]grant{}}
}

func (r *ledgerRig) pass(pause time.Duration) {
	r.now = r.now.Add(pause)
	d := r.decide(r.reading)
	for _, key := range d.evicted {
		*key.(*countedKey)++
	}
	if d.reclaim {
		r.reclaims++
	}
	for c, g := range d.grants {
		r.grants[c] = g
	}
}

// arrive begins a call whose key and modes need so many MiB.
func (r *ledgerRig) arrive(circuit byte, key int64, modes ...int64) *claim {
	c := &claim{id: keyID{digest: [32]byte{circuit}}, demand: demand{key: key * mib}}
	for _, mode := range modes {
		c.modes = append(c.modes, mode*mib)
	}
	r.join(c, r.now)
	r.pass(0)
	return c
}

// step lets a call queue or finish its key, and reports whether the call could do either.
func (r *ledgerRig) step(c *claim) bool {
	switch {
	case c.state == preparing:
		r.queue(c, c.demand)
	case c.builds:
		r.built(c, new(countedKey))
		r.builds++
	default:
		return false
	}
	r.pass(0)
	return true
}

func (r *ledgerRig) settle() {
	for slices.ContainsFunc(r.claims, r.step) {
	}
}

func (r *ledgerRig) start(circuit byte, key int64, modes ...int64) *claim {
	defer r.settle()
	return r.arrive(circuit, key, modes...)
}

func (r *ledgerRig) end(c *claim) {
	r.leave(c, r.now)
	r.pass(0)
}

func (r *ledgerRig) want(t *testing.T, states ...claimState) {
	t.Helper()
	var got []claimState
	for _, c := range r.claims {
		got = append(got, c.state)
	}
	if !slices.Equal(got, states) {
		t.Fatalf("the calls have the states %v, want %v", got, states)
	}
}

func TestCallsAreAdmittedInOrder(t *testing.T) {
	r := newLedgerRig(110)
	first, second := r.start(0, 10, 40, 5), r.start(0, 10, 40, 5)
	large, small := r.start(0, 10, 200, 100), r.start(0, 10, 2, 1)
	r.want(t, running, running, queued, queued)
	r.end(first)
	r.want(t, running, queued, queued)
	r.end(second)
	r.want(t, running, queued)
	r.end(large)
	if r.want(t, running); r.grants[large].mode != 1 || r.grants[small].mode != 0 {
		t.Error("only the call that does not fit alone should be frugal")
	}
}

func TestRepeatedSetUpReplacesTheUnusedKey(t *testing.T) {
	const bare, committed, other = 1, 2, 3
	r := newLedgerRig(1000)
	r.end(r.start(other, 20, 0))
	setUp := func() (held int64) {
		c := r.arrive(bare, 100, 0)
		r.step(c)
		held = totalBytes(r.keys) / mib
		if r.rename(c, keyID{digest: [32]byte{committed}}) {
			r.step(c)
		}
		r.end(c)
		return held
	}
	if first, second := setUp(), setUp(); first != 120 || second != 120 {
		t.Errorf("the keys take %d and %d MiB during the set-ups, want 120", first, second)
	}
	proof := r.start(committed, 100, 10)
	if r.builds != 3 {
		t.Errorf("%d keys were built, but the proof should use the key of the second set-up", r.builds)
	}
	if setUp(); *r.grants[proof].key.(*countedKey) != 0 {
		t.Error("a set-up has evicted the key of a running proof")
	}
}

func TestAdmissionFollowsTheMachine(t *testing.T) {
	r := newLedgerRig(1000)
	r.availableBytes = 50 * mib
	r.start(0, 1, 100)
	r.start(0, 1, 100)
	r.want(t, running, queued)
	r.availableBytes = 300 * mib
	r.pass(settleTime - 1)
	r.want(t, running, queued)
	r.pass(1)
	r.want(t, running, running)
	r.start(0, 1, 100)
	r.pass(settleTime)
	r.want(t, running, running, queued)
}

func TestGarbageIsReclaimedOnlyWhenNeeded(t *testing.T) {
	r := newLedgerRig(100)
	r.held = 50 * mib
	for want, work := range []int64{40, 60} {
		if r.end(r.start(0, 1, work)); r.reclaims != want {
			t.Errorf("a call of %d MiB: memory was reclaimed %d times, want %d", work, r.reclaims, want)
		}
	}
}

func TestKeysAndRunningCallsAreNotGarbage(t *testing.T) {
	r := newLedgerRig(100)
	r.start(0, 40, 25)
	r.held = 65 * mib
	r.start(0, 40, 25)
	if r.want(t, running, running); r.reclaims != 0 {
		t.Errorf("memory was reclaimed %d times", r.reclaims)
	}
}

func TestUnusedReservationDoesNotHideGarbage(t *testing.T) {
	r := newLedgerRig(100)
	r.held = 30 * mib
	for want := range 2 {
		if r.start(0, 1, 45); r.reclaims != want {
			t.Errorf("memory was reclaimed %d times, want %d", r.reclaims, want)
		}
	}
}

func TestKeysOutlastPauses(t *testing.T) {
	r := newLedgerRig(100)
	for i, size := range []int64{3, 3, 3, 50} {
		r.end(r.start(byte(i), size, 1))
	}
	if r.pass(14 * time.Second); len(r.keys) != 4 {
		t.Errorf("%d keys outlast a short pause, want all", len(r.keys))
	}
	if r.pass(4 * time.Minute); totalBytes(r.keys) != 6*mib || r.find(keyID{}) != nil {
		t.Errorf("%d keys outlast a long pause, want the two newest small keys", len(r.keys))
	}
}

func TestAnotherCallSuppliesTheKey(t *testing.T) {
	r := newLedgerRig(100)
	cancelled, _, nested, _ := r.arrive(0, 10, 1), r.arrive(0, 10, 1), r.arrive(0, 10, 1), r.arrive(0, 10, 1)
	r.want(t, preparing, awaitingKey, awaitingKey, awaitingKey)
	r.end(cancelled)
	r.pass(valuesTimeout - 1)
	r.want(t, preparing, awaitingKey, awaitingKey)
	r.pass(1) // the client that was asked does not answer
	r.want(t, preparing, preparing, awaitingKey)
	r.step(nested)
	r.pass(time.Hour)
	r.want(t, preparing, running, awaitingKey)
	r.settle()
	if r.want(t, running, running, running); r.builds != 1 {
		t.Errorf("the key was built %d times", r.builds)
	}
}

func TestCacheEviction(t *testing.T) {
	r := newLedgerRig(2000)
	for i := range byte(6) {
		c := r.start(i%2, 600, 100)
		r.pass(time.Minute)
		r.end(c)
	}
	if r.builds != 2 {
		t.Fatalf("two alternating circuits built %d keys", r.builds)
	}
	older, newer := r.keys[0].value.(*countedKey), r.keys[1].value.(*countedKey)
	first, second := r.start(0, 600, 100), r.start(2, 600, 600)
	if r.want(t, running, running); *older != 0 || *newer != 1 {
		t.Errorf("the key in use was evicted %d times, and the unused key %d times", *older, *newer)
	}
	r.end(first)
	r.end(second)
	r.availableBytes = 1500 * mib
	if r.pass(tick); *older != 1 || len(r.keys) != 1 {
		t.Errorf("%d keys are kept when memory is short, want only the newest", len(r.keys))
	}
}

func TestKeysExpire(t *testing.T) {
	r := newLedgerRig(100)
	r.end(r.start(0, 10, 1))
	if r.pass(buffersLifetime); r.reclaims != 1 {
		t.Errorf("the idle engine has returned its buffers %d times", r.reclaims)
	}
	if r.pass(idleLifetime - buffersLifetime - 1); len(r.keys) != 1 {
		t.Error("the key has expired early")
	}
	if r.pass(1); !r.empty() || r.reclaims != 2 {
		t.Errorf("the idle engine has %d keys, and has reclaimed memory %d times", len(r.keys), r.reclaims)
	}
	for range 5 {
		r.pass(time.Minute)
		r.end(r.start(0, 10, 1))
	}
	if r.builds != 2 {
		t.Errorf("a program with regular pauses built its key %d times", r.builds)
	}
	r.start(1, 10, 1)
	if r.pass(maxLifetime); len(r.keys) != 1 {
		t.Errorf("a busy engine has %d keys, want only the key in use", len(r.keys))
	}
}

func TestWorkWithoutAClaimIsReclaimed(t *testing.T) {
	r := newLedgerRig(100)
	r.leaveGarbage(r.now)
	if r.pass(buffersLifetime - 1); r.empty() || r.reclaims != 0 {
		t.Errorf("the engine has reclaimed memory %d times before it was idle", r.reclaims)
	}
	if r.pass(1); !r.empty() || r.reclaims != 1 {
		t.Errorf("the idle engine has reclaimed memory %d times", r.reclaims)
	}
}

// Calls arrive, advance and cancel at random. They stay within the limit, and all of them get their turn.
func TestRandomCallsStayWithinTheLimit(t *testing.T) {
	for seed := range uint64(200) {
		r, random := newLedgerRig(100), rand.New(rand.NewPCG(seed, 0))
		for range 200 {
			switch event := random.IntN(10); {
			case event < 2 || len(r.claims) == 0:
				circuit := random.Int64N(5)
				r.arrive(byte(circuit), 15*circuit, 40+random.Int64N(60), random.Int64N(40)).building = random.Int64N(40 * mib)
			case event < 4:
				r.end(r.claims[random.IntN(len(r.claims))])
			case event < 5:
				r.availableBytes = random.Int64N(300) * mib
				r.pass(time.Duration(random.IntN(5)) * time.Second)
			default:
				r.step(r.claims[random.IntN(len(r.claims))])
			}
			lostKey := slices.ContainsFunc(r.claims, func(c *claim) bool { return c.state == running && r.find(c.id) == nil })
			if r.used() > r.limit || lostKey {
				t.Fatalf("seed %d: %d of %d bytes are used; a running call has lost its key: %t", seed, r.used(), r.limit, lostKey)
			}
		}
		for r.settle(); len(r.claims) > 0; r.settle() {
			i := slices.IndexFunc(r.claims, func(c *claim) bool { return c.state == running })
			if i < 0 {
				t.Fatalf("seed %d: %d calls wait, and no call runs", seed, len(r.claims))
			}
			r.end(r.claims[i])
		}
		if r.pass(maxLifetime); !r.empty() {
			t.Fatalf("seed %d: %d keys never expire", seed, len(r.keys))
		}
	}
}
