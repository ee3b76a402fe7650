package fsm

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/fault"
)

// What follows plays members that lie through the log: docs/reference/threat-model.md says what each of
// them gets.

const year = int64(365 * 24 * time.Hour / time.Millisecond)

// One command of a leader whose clock is far ahead, by a lie or a flat battery: nothing is
// forgotten, people can join, and time goes on.
func TestLiarTellsTheTime(t *testing.T) {
	for _, ahead := range []int64{maxJumpMS + 1, 2 * 24 * 3_600_000, year, 50 * year, 1<<50 - 2*year} {
		l := newLab()
		now := l.nowMS + year // a cluster that was off
		at := func(ms int64) Header { return Header{NowMS: ms, Actor: "x"} }
		l.must(t, told(now))
		l.must(t, told(now))
		l.nowMS = now
		l.must(t, submit(0, "a", "k"))
		l.must(t, release(0, d(9), 0, 1))
		l.must(t, &Expire{at(now + ahead)})
		if _, ok := l.s.Job(job(0)); !ok || l.s.NowMS() != now {
			t.Fatalf("%d ms ahead: the proof is forgotten, or the clock says %d", ahead, l.s.NowMS()-now)
		}
		l.must(t, &CreateToken{Header: at(now + 1000), ID: "t", Role: RoleWorker, ExpiresMS: now + 600_000})
		l.must(t, &Expire{at(now + 1001)})
		// It is borne out by nobody: an honest day later another lie gets no further.
		for hour := range int64(26) {
			l.must(t, &Expire{at(now + hour*3_600_000)})
		}
		before := l.s.NowMS()
		l.must(t, submit(1, "a", "l"))
		l.must(t, release(1, d(8), 0, 1))
		l.must(t, &Expire{at(before + ahead)})
		if _, ok := l.s.Job(job(1)); !ok || l.s.NowMS() != before {
			t.Errorf("%d ms ahead: the second lie, after a day, moved the clock by %d ms", ahead, l.s.NowMS()-before)
		}
	}
}

// A cluster that was off for years has the right time with its second command.
func TestClockAfterYears(t *testing.T) {
	l := newLab()
	l.must(t, submit(0, "a", "k"))
	l.must(t, release(0, d(9), 0, 1))
	now := l.nowMS + 7*year
	if !l.s.WouldJumpClock(now) || l.s.WouldJumpClock(l.nowMS+maxJumpMS) {
		t.Error("who proposes cannot tell a leap")
	}
	l.must(t, &Expire{Header{NowMS: now}})
	l.must(t, &Expire{Header{NowMS: now + 1}})
	if _, ok := l.s.Job(job(0)); ok || l.s.NowMS() != now || l.s.WouldJumpClock(now+1) {
		t.Errorf("the clock says %d, %d behind", l.s.NowMS(), now-l.s.NowMS())
	}
}

// A token that has expired lets nobody in, even if its use is the first that is heard of the
// time.
func TestTokenAfterAClockJump(t *testing.T) {
	l := newLab()
	l.must(t, token())
	l.refuses(t, &SpendToken{Header: Header{NowMS: l.nowMS + year}, ID: "tk1", SecretHash: d(7), Node: n(3)}, fault.CodeTokenExpired)
}

// A leader that sends a snapshot in place of the log brings no release that the log would
// have refused.
func TestLiarSendsASnapshot(t *testing.T) {
	for name, lie := range map[string]func(*Release){
		"no receipts":            func(r *Release) { r.Receipts = nil },
		"one of two":             func(r *Release) { r.Receipts = r.Receipts[:1] },
		"receipts of other file": func(r *Release) { r.ProofDigest = d(66) },
		"the same voter twice":   func(r *Release) { r.Receipts = []SignedReceipt{r.Receipts[0], r.Receipts[0]} },
		"a signature altered": func(r *Release) {
			r.Receipts = slices.Clone(r.Receipts)
			r.Receipts[1].Signature[3] ^= 1
		},
	} {
		l := newLab()
		l.must(t, putKey(1))
		l.must(t, submit(1, "acme", "a"))
		l.must(t, release(1, d(9), 0, 1))
		voter := NewMachine("cluster-1", func(err error) { t.Error(err) })
		if err := errors.Join(voter.CheckSnapshot(bytesOf(t, l.s)), voter.Restore(bytesOf(t, l.s))); err != nil {
			t.Fatalf("an honest one: %v", err)
		}
		next := *l.s.jobs[job(1)]
		forged := *next.Release
		lie(&forged)
		next.Release = &forged
		l.s.replaceJob(l.s.jobs[job(1)], &next)
		// One voter has the honest release of the same job, and the other has nothing.
		for _, m := range []*Machine{voter, NewMachine("cluster-1", nil)} {
			if err := m.CheckSnapshot(bytes.NewReader(snapshotOf(t, l.s))); !errors.Is(err, ErrSnapshot) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// A voter's own clock judges what a leader says.
func TestCheckTime(t *testing.T) {
	now := time.UnixMilli(1_800_000_000_000)
	for ahead, ok := range map[time.Duration]bool{
		-60 * 365 * 24 * time.Hour: true, 0: true, time.Hour: true, time.Hour + time.Millisecond: false, 50 * 365 * 24 * time.Hour: false,
	} {
		b, err := Encode(&Expire{Header{NowMS: max(0, now.Add(ahead).UnixMilli())}})
		if err != nil {
			t.Fatal(err)
		}
		if err := CheckTime(b, now); (err == nil) != ok {
			t.Errorf("%s ahead: %v", ahead, err)
		}
	}
	if err := CheckTime(bytes.Repeat([]byte{255}, 9), now); err != nil {
		t.Error(err)
	}
}
