package proving

import (
	"errors"
	"math"
	"testing"
)

func TestFamilyCanBeFollowedAndStopped(t *testing.T) {
	f, errEnough := fix(t), errors.New("enough")
	var done float64
	o := onCPU()
	o.Progress = func(fraction, _ float64) { done = math.Max(done, fraction) }
	o.Stop = func() error {
		if done > 0.3 {
			return errEnough
		}
		return nil
	}
	if _, err := Make(&f.keys, f.spec, f.witness, o); !errors.Is(err, errEnough) || done > 0.99 {
		t.Errorf("%v after %v of the work", err, done)
	}
}
