package device

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
)

func TestEachStepIsReportedOnceWithItsOwnTimes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []string
		began := time.Now()
		r := &reporter{steps: stepLog{now: time.Now, began: began}, write: func(m Message) error {
			frame, ok := m.(*Steps)
			if !ok {
				return nil
			}
			steps := new(internalv1.PartSteps)
			err := proto.Unmarshal(frame.Message, steps)
			for i, s := range slices.Concat(steps.Ended, steps.UnderWay) {
				got = append(got, fmt.Sprintln(s.Name, s.StartUs/1000, s.TookUs/1000, s.Seat, s.Shards, s.SentBytes, s.Moved, i < len(steps.Ended)))
			}
			return err
		}}
		r.beginStage(stark.StagePrepare)
		time.Sleep(10 * time.Millisecond)
		r.beginStage(stark.StageTrace)
		first := split.Entry{Name: "open", Conducted: true, By: 1, From: time.Now(), To: time.Now().Add(5 * time.Millisecond), Sent: 3}
		second := first
		second.Shard = 1
		stolen := split.Entry{Name: "open", Shard: 2, Conducted: true, Moved: split.Stolen, From: first.To}
		journal := []split.Entry{{Name: "as a helper"}, first, second}
		r.observe(journal, []split.Entry{stolen})
		time.Sleep(time.Second)
		stolen.To = time.Now()
		r.observe(append(journal, stolen), nil)
		time.Sleep(time.Second)
		r.stop()
		want := []string{
			"prepare 0 10 0 [] 0  true\n", "open 10 5 1 [0 1] 6  true\n", "open 15 0 0 [2] 0 stolen false\n", "trace 10 0 0 [] 0  false\n",
			"open 15 995 0 [2] 0 stolen true\n", "trace 10 0 0 [] 0  false\n",
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
