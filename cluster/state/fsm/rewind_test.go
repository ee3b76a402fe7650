package fsm

import (
	"bytes"
	"fmt"
	"io"
	"testing"
	"time"
)

func TestRewind(t *testing.T) {
	const minute, day = 60_000, 86_400_000
	l := laterLab(t)
	must := func(commands ...Command) {
		t.Helper()
		for _, c := range commands {
			if r := l.do(c); r.Err != nil {
				t.Fatalf("%T: %v", c, r.Err)
			}
		}
	}
	newToken := func(id string) *CreateToken {
		return &CreateToken{ID: id, SecretHash: d(1), Role: RoleWorker, ExpiresMS: l.nowMS + 10*minute}
	}
	current := func(i int) *SubmitJob {
		c := submit(i, "zeta", fmt.Sprint("job-", i))
		c.Fingerprint = d(7)
		return c
	}
	present := l.nowMS + minute
	l.nowMS += 2 * day
	must(&Expire{}, &Expire{}, newToken("future"), current(8), fail(8), current(9), askApprovalBy(ann),
		&CloseIntake{Tenant: "acme", UntilMS: l.nowMS + 5*minute}, &RotateKeys{Family: "pruning", Epoch: 3, GraceUntilMS: l.nowMS})

	l.nowMS = present
	if l.s.ClockAheadBy(present) < 47*time.Hour || l.do(newToken("refused")).Err == nil {
		t.Fatal("the clock of the state is not ahead")
	}
	must(&Rewind{}, newToken("present"))
	if err := CheckInvariants(l.s); err != nil || l.s.NowMS() != present || l.s.ClockAheadBy(present) != 0 {
		t.Fatalf("the clock says %d, want %d; invariants: %v", l.s.NowMS(), present, err)
	}
	if got := l.s.tokens["future"].ExpiresMS - present; got != 10*minute {
		t.Errorf("the token has %d ms left", got)
	}
	if got := l.s.quarantine[tenantKey("acme")].UntilMS - present; got != 5*minute {
		t.Errorf("the intake stays closed for %d ms", got)
	}
	if got := l.s.dualControl.Requests[0].UntilMS - present; got != requestLifetimeMS {
		t.Errorf("the request has %d ms left", got)
	}
	for id, list := range l.s.keys {
		for _, k := range list {
			if !l.s.isGraceOver(k) {
				t.Errorf("the key of epoch %d of %s is valid again", k.Epoch, id)
			}
		}
	}
	must(putKey(7), fail(9), current(10), fail(10))
	l.nowMS += l.s.config.RetentionMS
	must(&Expire{}, &Expire{})
	_, future := l.s.Job(job(8))
	if _, later := l.s.Job(job(10)); later || !future {
		t.Errorf("after the retention, the job dated in the future is kept: %v; the job that ended after it: %v", future, later)
	}
	snapshot := l.s.Snapshot()
	if _, err := snapshot.WriteTo(io.Discard); err != nil { // it sorts the records
		t.Fatal(err)
	}
	if s, err := snapshot.toState(); err != nil || s.clockPeakMS != present-minute+2*day {
		t.Errorf("the snapshot does not keep the peak: %v", err)
	}
}

func TestRestartedVoterMergesTheSameUsageAfterARewind(t *testing.T) {
	l := newLab()
	today := 1000*dayMS + 12*hourMS
	moveClock := func(toMS int64) { // A jump needs two commands.
		l.nowMS = toMS
		l.accept(t, &RecordUsage{}, &RecordUsage{})
	}
	moveClock(today)
	l.must(t, &Expire{})
	l.nowMS = today - 10*dayMS
	l.accept(t, &Rewind{}, submit(0, "a", "0"))
	moveClock(today)

	restarted, err := ReadSnapshot(bytes.NewReader(snapshotOf(t, l.s)))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []*State{l.s, restarted} {
		Apply(s, l.index+1, &Expire{Header{NowMS: l.nowMS}})
	}
	if l.s.Digest() != restarted.Digest() {
		t.Errorf("the running voter has the usage %v, and the restarted voter %v", l.s.Usage(""), restarted.Usage(""))
	}
}

// A leader cannot set the clock back against the clocks of the other voters.
func TestVotersJudgeARewind(t *testing.T) {
	now := time.UnixMilli(1 << 40)
	for behind, accepted := range map[time.Duration]bool{0: true, 4 * time.Minute: true, 6 * time.Minute: false} {
		b, err := Encode(&Rewind{Header{NowMS: now.Add(-behind).UnixMilli()}})
		if err != nil {
			t.Fatal(err)
		}
		if err := CheckRewind(b, now); (err == nil) != accepted {
			t.Errorf("%v behind: %v", behind, err)
		}
	}
}
