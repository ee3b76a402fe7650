package exit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
)

func TestClassify(t *testing.T) {
	for _, c := range []struct {
		err  error
		code string
		exit int
	}{
		{&verifier.Error{Code: "V052-balance", Err: system.ErrBalance}, "V052-balance", Rejected},
		{fmt.Errorf("x: %w", &air.ConstraintError{}), "E101-constraint", Rejected},
		{fmt.Errorf("%w: %w", ErrRejected, &soundness.BelowFloorError{}), "E111-below-floor", Rejected},
		{&soundness.BelowFloorError{}, "E201-below-floor", Usage},
		{fmt.Errorf("x: %w", system.ErrHeights), "E212-heights", Usage},
		{fmt.Errorf("%w: %w", ErrRejected, system.ErrHeights), "E108-heights", Rejected},
		{UsageError(fs.ErrNotExist), "E203-no-such-file", Usage},
		{UsageError(errors.New("x")), "E200-usage", Usage},
		{errors.New("disk on fire"), "E400-runtime", Runtime},
		{fmt.Errorf("x: %w", &config.Error{Key: "listen.api"}), "E215-configuration", Usage},
		{StartUpError(&config.Error{Key: "listen.api"}), "E215-configuration", Usage},
		{StartUpError(fs.ErrNotExist), "E301-start-up", StartUp},
		{StartUpError(fault.New(fault.CodeIdentityFile, "x")), "C110-identity-file", StartUp},
		{fmt.Errorf("x: %w", datadir.ErrNotMember), "E216-no-identity", Usage},
		{fault.New(fault.CodeField, "x"), "C201-field", Usage},
		{fault.New(fault.CodeWitness, "x"), "C204-witness", Rejected},
		{fault.New(fault.CodeProofRejected, "x"), "C405-proof-rejected", Rejected},
		{fault.New(fault.CodeQuarantined, "x"), "C406-quarantined", Rejected},
		{fault.New(fault.CodeQueueFull, "x"), "C301-queue-full", Runtime},
		{fault.New(fault.CodeNoLeader, "x"), "C501-no-leader", Runtime},
		{fmt.Errorf("x: %w", context.Canceled), "E402-interrupted", Runtime},
	} {
		if code, exit := Classify(c.err); code != c.code || exit != c.exit {
			t.Errorf("%v: %s, %d, want %s, %d", c.err, code, exit, c.code, c.exit)
		}
	}
	for _, c := range fault.Codes() {
		if _, exit := Classify(fault.New(c, "x")); exit < Rejected || exit == StartUp {
			t.Errorf("%s ends with exit code %d", c, exit)
		}
	}
	form := regexp.MustCompile(`^E[1-4][0-9]{2}-[a-z-]+$`)
	seen := map[string]bool{}
	for _, k := range kinds {
		if seen[k.code[:4]] || !form.MatchString(k.code) || int(k.code[1]-'0') != k.exit {
			t.Errorf("code %s with exit %d: want a number of its own that begins with its exit code", k.code, k.exit)
		}
		seen[k.code[:4]] = true
	}
}

// A cluster's error is shown with its code once, what is around it, its remedy, and when to
// try again.
func TestExplain(t *testing.T) {
	err := fmt.Errorf("voter-1: %w", fault.New(fault.CodeQueueFull, "100 jobs wait").After(3*time.Second))
	if got, want := Explain(err), "voter-1: 100 jobs wait; wait and submit again (Retry-After: 3s)"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got := Explain(errors.New("disk on fire")); got != "disk on fire" {
		t.Errorf("%q", got)
	}
}
