package artifact

import (
	"errors"
	"slices"
	"testing"
	"time"
)

func (n *node) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) info(d Digest) Info {
	n.t.Helper()
	info, err := n.Stat(d)
	n.must(err)
	return info
}

// sweep plans to delete everything, and returns how many artifacts the plan has deleted.
func (n *node) sweep() (deleted int) {
	n.t.Helper()
	var all []Info
	n.must(n.List(func(info Info) error {
		all = append(all, info)
		return nil
	}))
	plans, err := n.Plans(n.now, all)
	n.must(err)
	for _, p := range plans {
		done, err := n.Execute(n.t.Context(), p, nothing)
		n.must(err)
		deleted += done.DeletedCount
	}
	return deleted
}

func TestPinHoldsThroughItsLastMillisecond(t *testing.T) {
	n := newNode(t)
	n.put(Proof, bytesOf(1, 10))
	n.now = start.Add(DefaultPin)
	if n.sweep() != 0 {
		t.Error("a pinned artifact is deleted")
	}
	n.now = n.now.Add(time.Millisecond)
	if n.sweep() != 1 {
		t.Error("an artifact outlives its pin")
	}
}

// A second upload can arrive between the decision to delete an artifact and the removal of its pin.
func TestUnpinLeavesThePinOfALaterPut(t *testing.T) {
	n := newNode(t)
	d := n.put(Proof, bytesOf(1, 10))
	seen := n.info(d)
	n.now = start.Add(time.Millisecond)
	n.put(Proof, bytesOf(1, 10))
	n.must(n.Unpin(seen))
	if n.sweep() != 0 {
		t.Fatal("the second upload is deleted")
	}
	n.must(n.Unpin(n.info(d)))
	if n.sweep() != 1 {
		t.Error("the artifact is still pinned")
	}
}

func TestLastPut(t *testing.T) {
	n := newNode(t)
	want := func(when string, d Digest, at time.Time) {
		t.Helper()
		if got := n.LastPut(n.info(d)); !got.Equal(at) {
			t.Errorf("%s: the last put was at %v, want %v", when, got, at)
		}
	}
	d := n.put(Proof, bytesOf(1, 10))
	n.now = start.Add(time.Minute)
	n.put(Proof, bytesOf(1, 10))
	want("after a second put", d, n.now)
	n.must(n.Unpin(n.info(d)))
	want("without a pin", d, start)
	n.now = start.Add(-time.Minute)
	n.must(n.Repin(d))
	want("with a clock that is a little behind", d, start)
	n.now = start.Add(-24 * time.Hour)
	n.must(n.Repin(d))
	want("after a clock was far ahead", d, n.now)
	n.must(n.Unpin(n.info(d)))
	want("after that pin is removed", d, start)
}

func TestEachOwnerHasItsLatestCharge(t *testing.T) {
	n := newNode(t)
	first := Charge{Digest: Digest{1}, Owner: "a", Purpose: 2, Job: [32]byte{3}, SizeBytes: 4, AtMS: 5}
	later, other := first, first
	later.AtMS, other.Owner = 6, "ab"
	want := func(when string, charges ...Charge) {
		t.Helper()
		n.reopen()
		var got []Charge
		n.must(n.Charges(func(c Charge) { got = append(got, c) }))
		if !slices.Equal(got, charges) {
			t.Errorf("%s: the charges are %+v, want %+v", when, got, charges)
		}
	}
	for _, c := range []Charge{first, later, other} {
		n.must(n.SetCharge(c))
	}
	n.must(n.DeleteCharge(first))
	want("after a replaced charge is deleted", later, other)
	for range 2 {
		n.must(n.DeleteCharge(later))
	}
	want("after the latest charge is deleted", other)
}

func TestCollectionDeletesTheFileOfALargeArtifact(t *testing.T) {
	n := newNode(t)
	n.put(Proof, bytesOf(1, fileBytes))
	n.now = start.Add(2 * DefaultPin)
	kept := n.put(Proof, bytesOf(2, fileBytes))
	if deleted := n.sweep(); deleted != 1 || len(n.files()) != 1 {
		t.Errorf("%d artifacts are deleted, and the files %q remain", deleted, n.files())
	}
	n.expect(kept, bytesOf(2, fileBytes))
}

func TestCollectionLeavesAnArtifactThatIsBeingWritten(t *testing.T) {
	n, b := newNode(t), bytesOf(1, fileBytes)
	w, err := n.NewWriter(Proof, digestOf(b), int64(len(b)))
	n.must(err)
	n.must(w.WriteChunk(0, b))
	done, err := n.Execute(t.Context(), CollectionPlan{Items: []Item{{Digest: digestOf(b), Instance: w.instance, Kind: Proof, Reason: Incomplete}}}, nothing)
	if err != nil || done.DeletedCount > 0 {
		t.Fatalf("the plan gives %+v: %v", done, err)
	}
	n.must(w.Commit())
	n.expect(digestOf(b), b)
}

// The damaged copy and its replacement have the same pin.
func TestDeletingADamagedCopyKeepsThePinOfItsReplacement(t *testing.T) {
	n, b := newNode(t), bytesOf(1, 100)
	d := n.put(Proof, b)
	chunk := n.values(tableChunk)[0]
	n.corrupt(chunk, bytesOf(2, len(chunk.value)))
	if _, err := n.Get(d); !errors.Is(err, ErrCorrupt) {
		t.Fatalf("the damaged copy gives %v", err)
	}
	n.now = start.AddDate(0, 1, 0)
	n.put(Proof, b)
	if deleted := n.sweep() + n.sweep(); deleted != 1 {
		t.Errorf("%d copies are deleted", deleted)
	}
	n.expect(d, b)
}
