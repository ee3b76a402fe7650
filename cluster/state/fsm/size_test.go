package fsm

import (
	"bytes"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/prover/platform/testenv"
)

// largestJob gives a job the sizes of a job of consensus/validators-8 on five voters.
func largestJob(j *Job) *Job {
	j = j.clone()
	j.Spec = make([]byte, 507)
	j.VariantID = VariantID{"consensus", "validators-8", "production", "poseidon2"}
	j.Subscriptions[0].Key = strings.Repeat("k", 64)
	if j.Release != nil {
		j.Release.Receipts = slices.Repeat([]SignedReceipt{{Receipt: Receipt{Build: strings.Repeat("b", 40)}}}, 3)
	}
	return j
}

// A busy cluster always has MaxFinishedJobs finished jobs, and may have a full queue.
func TestFullStateFitsABackup(t *testing.T) {
	testenv.Long(t)
	l := newLab()
	l.must(t, submit(0, "acme", "a"))
	l.must(t, releaseOf(job(0)))
	l.must(t, submit(1, "acme", "b"))
	snapshot := l.s.Snapshot()
	snapshot.jobs = slices.Concat(
		slices.Repeat([]*Job{largestJob(l.s.jobs[job(0)])}, MaxFinishedJobs), slices.Repeat([]*Job{largestJob(l.s.jobs[job(1)])}, maxLiveJobs),
	)
	size, err := snapshot.WriteTo(io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	r, w := io.Pipe()
	defer r.Close()
	go func() {
		_, err := raft.WriteBackup(w, raft.BackupHeader{StateBytes: size}, snapshot)
		w.CloseWithError(err)
	}()
	backup, err := raft.OpenBackup(r)
	if err == nil {
		_, err = backup.Finish()
	}
	if err != nil {
		t.Errorf("a state of %d bytes: %v", size, err)
	}
}

// largeSnapshot returns a snapshot with the given number of the largest jobs, of which two thirds are released.
func largeSnapshot(t testing.TB, count int) []byte {
	l := newLab()
	l.must(t, submit(0, "acme", "a"))
	l.must(t, releaseOf(job(0)))
	l.must(t, submit(1, "acme", "b"))
	snapshot := l.s.Snapshot()
	snapshot.jobs, snapshot.totals = nil, Totals{Accepted: uint64(count)}
	for i := range count {
		j := largestJob(l.s.jobs[job(i%3/2)])
		id := JobIDOf([]byte{byte(i), byte(i >> 8), byte(i >> 16)})
		copy(j.Spec, id[:])
		j.Subscriptions[0].Key = id.String()
		j.AcceptIndex = uint64(2*i + 1)
		if j.Release != nil {
			j.FinishIndex = j.AcceptIndex + 1
			snapshot.totals.Released++
		}
		snapshot.jobs = append(snapshot.jobs, j)
	}
	snapshot.applied = uint64(2 * count)
	var b bytes.Buffer
	if _, err := snapshot.WriteTo(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// heldBy decodes a snapshot, and returns the state and the memory that it holds.
func heldBy(t *testing.T, snapshot []byte, known Records) (*State, int) {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	s, err := ReadSnapshotBeside(bytes.NewReader(snapshot), known)
	if err != nil {
		t.Fatal(err)
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	runtime.KeepAlive(snapshot)
	runtime.KeepAlive(known)
	return s, int(after.HeapAlloc) - int(before.HeapAlloc)
}

// A voter's memory must hold two full states, and the second usually has the same jobs.
func TestMemoryOfJobs(t *testing.T) {
	const count = 6000
	snapshot := largeSnapshot(t, count)
	first, alone := heldBy(t, snapshot, Records{})
	second, beside := heldBy(t, snapshot, first.Records())
	t.Logf("a job takes %d bytes, and %d beside its record", alone/count, beside/count)
	if alone/count > 1900 || beside/count > 900 {
		t.Error("that is too much")
	}
	if first.Digest() != second.Digest() {
		t.Error("the states differ")
	}
}

// A voter verifies a release only once. The receipts here are invalid, so a check that passes has skipped them.
func TestKnownReceiptsAreNotVerifiedAgain(t *testing.T) {
	snapshot := largeSnapshot(t, 3)
	m := NewMachine("cluster-1", nil)
	if m.CheckSnapshot(bytes.NewReader(snapshot)) == nil {
		t.Error("a snapshot with unknown receipts has passed")
	}
	if err := m.Restore(bytes.NewReader(snapshot)); err != nil {
		t.Fatalf("the voter's own snapshot: %v", err)
	}
	if err := m.CheckSnapshot(bytes.NewReader(snapshot)); err != nil {
		t.Errorf("a snapshot with known receipts: %v", err)
	}
	m.View(func(s *State) {
		other := s.Records().jobs[0].clone()
		other.Fingerprint[0]++
		if s.Records().hasRelease(other) {
			t.Error("receipts count as verified for another key")
		}
	})
}

// BenchmarkReadFullSnapshot is most of the restart of a voter with a full state.
func BenchmarkReadFullSnapshot(b *testing.B) {
	snapshot := largeSnapshot(b, MaxFinishedJobs+maxLiveJobs)
	b.SetBytes(int64(len(snapshot)))
	for b.Loop() {
		if _, err := ReadSnapshot(bytes.NewReader(snapshot)); err != nil {
			b.Fatal(err)
		}
	}
}
