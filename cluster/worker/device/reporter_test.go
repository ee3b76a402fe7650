package device

import (
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/prover/engine/stark"
)

func TestLongStageIsReportedEvenAfterAShortStage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []Message
		r := &reporter{taskID: 7, steps: stepLog{now: time.Now}, write: func(m Message) error {
			if m.kind() != KindSteps {
				got = append(got, m)
			}
			return nil
		}}
		r.beginStage(stark.StagePrepare)
		r.recordProgress(0.25, 0.5)
		r.beginStage(stark.StageTrace)
		time.Sleep(time.Minute)
		r.beginStage(stark.StageQuery)
		r.stop()
		time.Sleep(time.Minute)
		if want := []Message{&Stage{7, "prepare"}, &Advance{7, 250_000, 500_000}, &Stage{7, "trace"}}; !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestFirstStageComesWithItsWork(t *testing.T) {
	var sent []Message
	r := &reporter{taskID: 1, steps: stepLog{now: time.Now}, write: func(m Message) error {
		sent = append(sent, m)
		return nil
	}}
	synctest.Test(t, func(t *testing.T) {
		r.recordProgress(0, 0.01)
		r.beginStage(stark.StagePrepare)
		r.stop()
	})
	if want := []Message{&Advance{ID: 1, Begun: 10_000}, &Stage{1, "prepare"}}; !reflect.DeepEqual(sent, want) {
		t.Errorf("got %v, want %v", sent, want)
	}
}
