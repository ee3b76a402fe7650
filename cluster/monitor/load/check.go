package load

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"rpp-node/prover/platform/plaintext"
	"rpp-node/scheduler"
)

// What a recording holds at most.
const (
	MaxBytes    = 256 << 20
	MaxLines    = 500_000
	MaxSpan     = 366 * 24 * time.Hour
	MaxDevices  = 4096 // at a time
	MaxAttempts = 32   // of a job

	lineBytesMax = 2 << 20
	nameBytesMax = 300
	cellsMax     = 1 << 46
	atMax        = 1 << 45 // beyond the year 3000
)

func (l Line) check() error {
	var err error
	switch {
	case l.Job != nil && l.Fleet == nil && l.Shed == nil:
		err = l.Job.check()
	case l.Fleet != nil && l.Job == nil && l.Shed == nil:
		err = l.Fleet.check()
	case l.Shed == nil || l.Job != nil || l.Fleet != nil:
		return errors.New("expected exactly one of job, fleet and shed")
	}
	return errors.Join(err, within("at_ms", l.AtMS(), 0, atMax-1))
}

func (j *Job) check() error {
	fold(&j.Key, &j.Class, &j.Outcome)
	if _, ok := scheduler.ClassNamed(j.Class); !ok {
		return fmt.Errorf("class: %s must be consensus, state, pruning or transaction", plaintext.Quote(j.Class))
	}
	if err := within("number of attempts", len(j.Attempts), 0, MaxAttempts); err != nil {
		return err
	}
	err := errors.Join(named("key", j.Key), within("cells", j.Cells, 1, cellsMax), times(j.Retried, j.Latency, j.Commit, j.Release), j.Split.check())
	if j.Outcome != "" {
		err = errors.Join(err, outcome(j.Outcome, Released, Failed, Cancelled, Refused))
	}
	for i := 0; i < len(j.Attempts) && err == nil; i++ {
		a := &j.Attempts[i]
		fold(&a.Outcome)
		err = errors.Join(named("device", a.Device), outcome(a.Outcome, Proved, Helped, Invalid, Revoked, Failed), times(a.Wall, a.Transit))
		if a.Share != 0 {
			err = errors.Join(err, within("share", a.Share, ShareMin, 1))
		}
	}
	return err
}

func (f *Fleet) check() error {
	err := errors.Join(within("number of devices", len(f.Devices), 0, MaxDevices), times(f.Limits.QueueWait), f.Limits.Config().Validate())
	seen := map[string]bool{}
	for i := 0; i < len(f.Devices) && err == nil; i++ {
		d := f.Devices[i]
		if seen[d.Name] {
			return fmt.Errorf("device %s is listed twice", plaintext.Quote(d.Name))
		}
		seen[d.Name] = true
		err = errors.Join(named("name", d.Name), within("bytes of kernels", len(d.Kernels), 0, nameBytesMax))
	}
	return err
}

// fold lets words be typed in any case.
func fold(words ...*string) {
	for _, w := range words {
		*w = strings.ToLower(strings.TrimSpace(*w))
	}
}

func named(field, name string) error { return within("bytes of "+field, len(name), 1, nameBytesMax) }

func outcome(word string, known ...string) error {
	if !slices.Contains(known, word) {
		return fmt.Errorf("outcome: %s must be one of %s", plaintext.Quote(word), strings.Join(known, ", "))
	}
	return nil
}

func times(list ...MS) (err error) {
	for _, ms := range list {
		err = errors.Join(err, within("a time in ms", ms, 0, Millis(MaxSpan)))
	}
	return err
}

func within[N int | int64 | uint64 | ~float64](field string, n, least, most N) error {
	if n < least || n > most {
		return fmt.Errorf("%s: %v is outside the range %v to %v", field, n, least, most)
	}
	return nil
}
