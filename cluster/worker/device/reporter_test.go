package device

import (
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/prover/stark"
)

func TestLongStageIsReportedEvenAfterAShortStage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []Message
		r := &reporter{id: 7, write: func(m Message) error {
			got = append(got, m)
			return nil
		}}
		r.begin(stark.StagePrepare)
		r.advance(0.25, 0.5)
		r.begin(stark.StageTrace)
		time.Sleep(time.Minute)
		r.begin(stark.StageQuery)
		r.end()
		time.Sleep(time.Minute)
		if want := []Message{&Stage{7, "prepare"}, &Advance{7, 250_000, 500_000}, &Stage{7, "trace"}}; !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestFirstStageComesWithItsWork(t *testing.T) {
	var sent []Message
	r := &reporter{id: 1, write: func(m Message) error {
		sent = append(sent, m)
		return nil
	}}
	synctest.Test(t, func(t *testing.T) {
		r.advance(0, 0.01)
		r.begin(stark.StagePrepare)
		r.end()
	})
	if want := []Message{&Advance{ID: 1, Begun: 10_000}, &Stage{1, "prepare"}}; !reflect.DeepEqual(sent, want) {
		t.Errorf("got %v, want %v", sent, want)
	}
}
