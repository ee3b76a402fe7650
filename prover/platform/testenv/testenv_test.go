package testenv

import (
	"fmt"
	"testing"
)

// recorder keeps the message with which a test would have ended.
type recorder struct {
	testing.TB
	message string
}

func (r *recorder) Skip(args ...any)                  { r.message = fmt.Sprint(args...) }
func (r *recorder) Fatalf(format string, args ...any) { r.message = fmt.Sprintf(format, args...) }

func TestGate(t *testing.T) {
	for value, want := range map[string]string{"": "run by: make gate-sim", "1": ""} {
		t.Setenv("GATE", value)
		r := &recorder{TB: t}
		if Gate(r, "gate-sim"); r.message != want {
			t.Errorf("GATE=%s: skipped with %q, want %q", value, r.message, want)
		}
	}
}

func TestScale(t *testing.T) {
	for value, want := range map[string]int{"": 200, "1": 200, "10": 20, "1000": 1} {
		t.Setenv("SCALE", value)
		if got := Scaled(t, 200); got != want || FullSize(t) != (want == 200) {
			t.Errorf("SCALE=%s: %d, want %d; full size: %t", value, got, want, FullSize(t))
		}
	}
	for _, value := range []string{"0", "-1", "ten"} {
		t.Setenv("SCALE", value)
		r := &recorder{TB: t}
		if Scale(r); r.message == "" {
			t.Errorf("SCALE=%s is accepted", value)
		}
	}
}
