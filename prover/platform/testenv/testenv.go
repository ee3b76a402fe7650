package testenv

import (
	"fmt"
	"os"
	"strconv"
	"testing"
)

// These prefixes begin the messages of skipped tests. cmd/tools/testreport looks for them.
const (
	StepPrefix     = "run by: "
	HardwarePrefix = "needs other hardware: "
)

// SkipsVariable names the file in which the scripts collect skipped checks. Each run has a new file.
const SkipsVariable = "RPP_SKIPS"

// LongVariable makes the [Long] tests run despite -short, at their short sizes. The checks that use the race
// detector or an emulator set it.
const LongVariable = "RPP_TEST_LONG"

// fullTier is the command that runs the tests without -short.
const fullTier = "make test-full"

// Long keeps a test that takes more than about one CPU second out of 'make test'.
func Long(tb testing.TB) {
	tb.Helper()
	if testing.Short() && os.Getenv(LongVariable) == "" {
		SkipToStep(tb, fullTier)
	}
}

// FullOnly keeps a test out of every run with -short. It is for tests that are too slow for the race detector or an
// emulator, such as those of clusters in real time.
func FullOnly(tb testing.TB, reason string) {
	tb.Helper()
	if testing.Short() {
		tb.Log(reason)
		SkipToStep(tb, fullTier)
	}
}

// InGate reports whether a gate target runs the test, which sets the variable GATE.
func InGate() bool { return os.Getenv("GATE") != "" }

// Gate skips the test unless a gate target runs it. The argument is the make target.
func Gate(tb testing.TB, target string) {
	tb.Helper()
	if !InGate() {
		SkipToStep(tb, "make "+target)
	}
}

// Scale returns the variable SCALE, by which a gate divides its work. The default is 1.
func Scale(tb testing.TB) int {
	tb.Helper()
	text := os.Getenv("SCALE")
	if text == "" {
		return 1
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		tb.Fatalf("SCALE is %q, but it must be a whole number of at least 1", text)
	}
	return n
}

// Scaled divides n by the scale. The result is at least 1.
func Scaled(tb testing.TB, n int) int {
	tb.Helper()
	return max(n/Scale(tb), 1)
}

// FullSize reports whether the scale is 1.
func FullSize(tb testing.TB) bool {
	tb.Helper()
	return Scale(tb) == 1
}

// SkipMissing skips a test because the machine lacks a program or a privilege.
func SkipMissing(tb testing.TB, format string, args ...any) {
	tb.Helper()
	// Go's test cache does not notice that a program was installed or that the user is now root.
	// It does notice the variables that a test reads, and this one changes with every run.
	os.Getenv(SkipsVariable)
	skip(tb, fmt.Sprintf(format, args...))
}

// NeedLinux skips a test of a feature that only Linux has.
func NeedLinux(tb testing.TB, feature string) {
	tb.Helper()
	if !Linux {
		SkipMissing(tb, "Linux (%s)", feature)
	}
}

// SkipToStep skips a test that the given command runs instead.
func SkipToStep(tb testing.TB, command string) {
	tb.Helper()
	skip(tb, StepPrefix+command)
}

// SkipHardware skips a test that needs the given hardware.
func SkipHardware(tb testing.TB, hardware string) {
	tb.Helper()
	skip(tb, HardwarePrefix+hardware)
}

// skip fails a test that is inside a synctest bubble, where Go would report a skipped test as passed.
func skip(tb testing.TB, message string) {
	tb.Helper()
	if inBubble(tb) {
		tb.Fatalf("skip the test before it calls synctest.Test (%s)", message)
	}
	tb.Skip(message)
}

// inBubble relies on T.Deadline, which panics inside a bubble.
func inBubble(tb testing.TB) (inside bool) {
	defer func() { inside = recover() != nil }()
	if t, ok := tb.(*testing.T); ok {
		t.Deadline()
	}
	return false
}
