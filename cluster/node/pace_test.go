package node

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := pace{time.Now()}
		for _, c := range []struct{ work, pause, want time.Duration }{
			{work: 0, pause: 500, want: 500},
			{work: 30, pause: 500, want: 1000},
			{work: 700, pause: 500, want: 2000},
			{work: 1, pause: 250, want: 2250},
			{work: 0, pause: 1000, want: 3000},
		} {
			time.Sleep(c.work)
			if got := (<-p.next(c.pause)).Sub(p.origin); got != c.want {
				t.Errorf("%+v: at %v", c, got)
			}
		}
	})
}
