package fsm

import (
	"bytes"
	"fmt"
	"testing"
	"time"
)

// upgraded makes the voters announce that they run this release, and returns a machine with the lab's state.
func upgraded(t testing.TB, l *lab) *Machine {
	for i := range 3 {
		l.must(t, &AnnounceVersion{NodeID: n(i), CommandVersion: CommandVersion})
	}
	return &Machine{state: l.s}
}

func checksumOf(m *Machine) Digest {
	_, checksum := m.Checksum()
	return checksum
}

func TestChecksumIsEqualExactlyForEqualStates(t *testing.T) {
	l := newLab()
	running := upgraded(t, l)
	for _, c := range []Command{submit(0, "a", "0"), submit(1, "b", "1"), releaseOf(job(0)), cancel("b", "1"), &DeleteJobs{Tenant: "b", Jobs: []JobID{job(1)}}} {
		l.must(t, c)
		loaded, err := ReadSnapshot(bytes.NewReader(snapshotOf(t, l.s)))
		if err != nil {
			t.Fatal(err)
		}
		restarted := &Machine{state: loaded}
		if checksumOf(restarted) != checksumOf(running) {
			t.Fatalf("after %T, a restarted voter has another checksum", c)
		}
		changed := *loaded.jobs[job(0)]
		changed.Cells++
		loaded.replaceJob(loaded.jobs[job(0)], &changed)
		if checksumOf(restarted) == checksumOf(running) {
			t.Fatalf("after %T, a voter with a wrong job has the same checksum", c)
		}
	}
}

func TestChecksumReadsNoUnchangedJob(t *testing.T) {
	m := upgraded(t, crowd(t, 100))
	before := checksumOf(m)
	m.state.liveJobs.first().Cells++ // No command changes a record in place.
	if checksumOf(m) != before {
		t.Error("the checksum has read the job again")
	}
}

func TestFirstChecksumReadsTheJobsAfterItHasReleasedTheLock(t *testing.T) {
	l := newLab()
	m := upgraded(t, l)
	l.must(t, submit(0, "a", "0"))
	before := newRecordSum(l.s).total()

	first := l.s.jobs[job(0)]
	first.Cells++ // A sum that is computed under the lock includes this.
	_, records := m.captureForChecksum()
	first.Cells--
	l.accept(t, releaseOf(job(0)), submit(1, "b", "1"))
	if records.total() != before {
		t.Error("the sum was computed under the lock, or includes later commands")
	}
	if err := CheckInvariants(l.s); err != nil {
		t.Errorf("the running sum lacks the commands that were applied meanwhile: %v", err)
	}
}

// BenchmarkPeriodicReads measures what a leader asks of the state while nothing happens.
func BenchmarkPeriodicReads(b *testing.B) {
	for _, jobs := range []int{1_000, 100_000} {
		l := crowd(b, jobs)
		m := upgraded(b, l)
		run := func(name string, step func()) {
			b.Run(fmt.Sprintf("%s/jobs=%d", name, jobs), func(b *testing.B) {
				for b.Loop() {
					step()
				}
			})
		}
		run("first checksum", func() { newRecordSum(l.s).total() })
		run("checksum", func() { m.Checksum() })
		run("account", func() { l.s.AccountOf("tenant-1", l.nowMS, time.Hour) })
		run("references", func() { l.s.References(func(ArtifactKind, Digest) {}) })
		run("expire", func() {
			l.must(b, &Expire{})
			l.s.JobsOfEndedEpochs(1)
			l.s.DeadlinePassed(l.nowMS)
		})
	}
}
