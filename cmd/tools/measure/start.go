package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"

	"rpp-node/prover/platform/testenv/paired"
)

// startMeasurement compares the start of the engine with that of the last release.
func startMeasurement() measurement {
	return measurement{
		Name: "release-start", About: "the start of the Rust crate's engine", Pairs: 100, MaxPairs: 400, ofBase: true, sample: sampleStarts,
		Figures: []figure{
			{Name: "greeting", About: "time until the engine answers"},
			{Name: "greeting" + paired.SubjectSuffix, About: "that time for the subject", Unit: milliseconds, Worse: neither},
			{Name: "greeting" + paired.BaseSuffix, About: "the same for the base", Unit: milliseconds, Worse: neither},
		},
	}
}

func sampleStarts(s *session, done, count int) ([]paired.Sample, error) {
	subject, base, err := s.programs()
	if err != nil {
		return nil, err
	}
	return s.alternate(done, count, func(int) error { return nil },
		func() (paired.Times, error) { return s.timeStart(subject) },
		func() (paired.Times, error) { return s.timeStart(base) })
}

// timeStart starts an engine as the crate does, and waits for its greeting.
func (s *session) timeStart(program string) (paired.Times, error) {
	syscall.ForkLock.RLock()
	sockets, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(sockets[0])
		syscall.CloseOnExec(sockets[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, err
	}
	ours, theirs := os.NewFile(uintptr(sockets[0]), "socket"), os.NewFile(uintptr(sockets[1]), "socket")
	cmd := s.command(program, "pipe")
	cmd.Stdin = theirs
	start := time.Now()
	if err := errors.Join(cmd.Start(), theirs.Close()); err != nil {
		return nil, errors.Join(err, ours.Close())
	}
	_, err = io.ReadFull(ours, make([]byte, len("RPPPIPE")))
	greeting := time.Since(start)
	if err := errors.Join(err, ours.Close(), cmd.Wait()); err != nil {
		return nil, fmt.Errorf("start the engine: %w", err)
	}
	return paired.Times{"greeting": greeting}, nil
}
