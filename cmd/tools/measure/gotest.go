package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"rpp-node/prover/platform/testenv/paired"
)

// errCannotRun marks a measurement for which this machine lacks something.
var errCannotRun = errors.New("this machine cannot run it")

// sampleTest runs a Go test once, and returns what it has recorded, also if it fails.
func (s *session) sampleTest(m measurement, done, count int) ([]paired.Sample, error) {
	file := s.path("samples.jsonl")
	cmd := s.goCommand(s.root, "test", "-vet=off", "-count=1", "-v", "-timeout=2h", "-run", "^"+m.Test+"$", m.Package)
	cmd.Env = append(os.Environ(), "GATE=1", paired.FileVariable+"="+file,
		fmt.Sprint(paired.CountVariable, "=", count), fmt.Sprint(paired.DoneVariable, "=", done))
	cmd.Env = append(cmd.Env, m.Env...)
	var output bytes.Buffer
	cmd.Stdout = io.MultiWriter(s.log, &output)
	cmd.Stderr = cmd.Stdout
	runErr := cmd.Run()
	samples, err := readSamples(file)
	if runErr != nil {
		return samples, fmt.Errorf("%s failed: %w", m.Test, runErr)
	}
	if before, _, skipped := strings.Cut(output.String(), "--- SKIP: "+m.Test+" "); skipped {
		return samples, fmt.Errorf("%w: the test was skipped: %s", errCannotRun, strings.TrimSpace(lastLine(before)))
	}
	return samples, err
}

func readSamples(path string) ([]paired.Sample, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var samples []paired.Sample
	for entry := range bytes.Lines(text) {
		var sample paired.Sample
		if err := json.Unmarshal(entry, &sample); err != nil {
			return samples, fmt.Errorf("read the samples: %w", err)
		}
		samples = append(samples, sample)
	}
	return samples, nil
}
