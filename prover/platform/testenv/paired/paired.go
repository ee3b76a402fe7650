package paired

import (
	"encoding/json"
	"errors"
	"maps"
	"math"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv"
)

// The tool passes these variables to a test.
const (
	// FileVariable names the file to which the test appends each [Sample] as one line of JSON.
	FileVariable = "RPP_MEASURE_FILE"
	// CountVariable is the number of pairs.
	CountVariable = "RPP_MEASURE_PAIRS"
	// DoneVariable is the number of pairs of earlier runs, so that a further run continues their alternation.
	DoneVariable = "RPP_MEASURE_DONE"
)

// [Run] appends these suffixes to a name to record the two times of a pair, in seconds.
const (
	SubjectSuffix = "/subject"
	BaseSuffix    = "/base"
)

// Times holds the durations of one run by name, such as its wall time and its CPU time.
type Times map[string]time.Duration

// A Sample is one observation of a figure.
type Sample struct {
	Name  string  `json:"name"`
	Value float64 `json:"value"`
}

// Only skips the test unless the tool runs it.
func Only(tb testing.TB) {
	tb.Helper()
	if os.Getenv(FileVariable) == "" {
		testenv.SkipToStep(tb, "make measure")
	}
}

// Count returns the number of pairs, or of other samples, that the tool asks for.
func Count(tb testing.TB) int {
	tb.Helper()
	text := os.Getenv(CountVariable)
	count, err := strconv.Atoi(text)
	if err != nil || count < 1 {
		tb.Fatalf("%s is %q, but it must be a whole number of at least 1", CountVariable, text)
	}
	return count
}

// SubjectFirst reports whether the subject runs before the base in the pair with the given index. The order A B B A
// cancels a steady drift of the machine's speed, and any advantage of running second.
func SubjectFirst(pair int) bool { return pair%2 == 0 }

// Run runs [Count] alternating pairs, and records the [Samples] of each pair. The caller warms both sides up first.
func Run(tb testing.TB, subject, base func() Times) {
	tb.Helper()
	done, _ := strconv.Atoi(os.Getenv(DoneVariable)) // Without the variable, no pair has run yet.
	for pair := range Count(tb) {
		var ofSubject, ofBase Times
		if SubjectFirst(done + pair) {
			ofSubject = subject()
			ofBase = base()
		} else {
			ofBase = base()
			ofSubject = subject()
		}
		for _, sample := range Samples(ofSubject, ofBase) {
			Record(tb, sample.Name, sample.Value)
		}
	}
}

// Samples returns the samples of one pair. Each time is a sample, whose name has [SubjectSuffix] or [BaseSuffix].
// If both sides have a name, the ratio subject/base is a sample with that name.
func Samples(subject, base Times) []Sample {
	var samples []Sample
	for _, name := range slices.Sorted(maps.Keys(subject)) {
		if baseTime, ok := base[name]; ok {
			samples = append(samples, Sample{name, float64(subject[name]) / float64(baseTime)})
		}
		samples = append(samples, Sample{name + SubjectSuffix, subject[name].Seconds()})
	}
	for _, name := range slices.Sorted(maps.Keys(base)) {
		samples = append(samples, Sample{name + BaseSuffix, base[name].Seconds()})
	}
	return samples
}

// Record records one sample of a figure, such as a latency in seconds or a modelled ratio.
func Record(tb testing.TB, name string, value float64) {
	tb.Helper()
	if math.IsNaN(value) || math.IsInf(value, 0) {
		tb.Fatalf("the sample of %s is %v, which means that a time was zero", name, value)
	}
	if err := appendSample(os.Getenv(FileVariable), Sample{name, value}); err != nil {
		tb.Fatalf("record the sample of %s: %v", name, err)
	}
	tb.Logf("%s %.4g", name, value)
}

// appendSample makes a single write, so parallel tests do not mix their lines.
func appendSample(path string, sample Sample) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(file).Encode(sample), file.Close())
}
