package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv"
)

// commandLimit ends a command that hangs. It is far above the time of any command on a slow machine.
const commandLimit = 3 * time.Hour

// A session is what a measurement has while it runs. Only one goroutine uses it.
type session struct {
	ctx   context.Context
	root  string // the repository
	dir   string // a folder for the measurement's files, in which commands run
	group int    // the process group of all commands, which ends with the measurement or with this program
	log   io.Writer
	// shared is a folder that lasts for all measurements. files is a folder beside the log, which stays after the run.
	shared, files string
	// tb lets the measurement use the helpers of tests.
	tb testing.TB
	// subject and base return the paths of the two programs, which they build at the first call.
	subject, base func() (string, error)
	// subjectName and baseName are their commits or files. The working tree has no name.
	subjectName, baseName string
	// progress reports that a pair, counted from 0, begins.
	progress func(pair int)
	// say prints a line at once. record also adds the line's proof to the result.
	say    func(text string)
	record func(splitRun)
}

// command returns a command that runs in the session's folder and writes its standard error to the log.
func (s *session) command(program string, args ...string) *exec.Cmd {
	fmt.Fprintln(s.log, "+", program, strings.Join(args, " "))
	ctx, cancel := context.WithTimeout(s.ctx, commandLimit)
	s.tb.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Stderr = s.dir, s.log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: s.group}
	cmd.WaitDelay = time.Second // A child of a killed command may still hold its output open.
	return cmd
}

// An outcome is the output of a command, with its times. The CPU time includes the children for which it waited.
type outcome struct {
	stdout    []byte
	wall, cpu time.Duration
}

// timed runs a command to its end. An error includes the command's last message.
func timed(cmd *exec.Cmd) (outcome, error) { return timedWith(cmd, func(int) {}) }

// timedWith is timed for a caller that needs the ID of the process.
func timedWith(cmd *exec.Cmd, started func(pid int)) (outcome, error) {
	var stdout, stderr bytes.Buffer
	log := cmd.Stderr
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	start := time.Now()
	err := cmd.Start()
	if err == nil {
		started(cmd.Process.Pid)
		err = cmd.Wait()
	}
	out := outcome{stdout: stdout.Bytes(), wall: time.Since(start)}
	if log != nil {
		fmt.Fprint(log, &stderr)
	}
	if err != nil {
		if log != nil {
			fmt.Fprint(log, &stdout)
		}
		name := strings.Join(cmd.Args[:min(len(cmd.Args), 2)], " ")
		return out, fmt.Errorf("%s: %w: %s", name, err, lastLine(stderr.String()))
	}
	out.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return out, nil
}

// line runs a command, and returns its output without the surrounding space.
func line(cmd *exec.Cmd) (string, error) {
	out, err := timed(cmd)
	return string(bytes.TrimSpace(out.stdout)), err
}

func lastLine(text string) string {
	text = strings.TrimSpace(text)
	return text[strings.LastIndex(text, "\n")+1:]
}

func (s *session) run(program string, args ...string) error {
	_, err := timed(s.command(program, args...))
	return err
}

// runJSON runs a command of the product with --json, and decodes its output.
func (s *session) runJSON(result any, program string, args ...string) (outcome, error) {
	out, err := timed(s.command(program, append(args, "--json")...))
	if err != nil {
		return out, err
	}
	return out, json.Unmarshal(out.stdout, result)
}

// within gives a copy of the session a new folder and a new process group, and removes both after the work.
func (s session) within(work func(*session) error) (err error) {
	s.dir, err = os.MkdirTemp(s.dir, "")
	if err != nil {
		return err
	}
	defer os.RemoveAll(s.dir)
	tb := &scope{}
	s.tb = tb
	ended := make(chan struct{})
	go func() { // Fatal ends this goroutine, as it would end that of a test.
		defer close(ended)
		s.group = testenv.ProcessGroup(tb)
		err = work(&s)
	}()
	<-ended
	for i := len(tb.cleanups) - 1; i >= 0; i-- {
		tb.cleanups[i]()
	}
	return errors.Join(err, tb.err)
}

func (s *session) path(name string) string { return filepath.Join(s.dir, name) }

// A scope has the methods of a test that testenv.ProcessGroup and package shapetest call.
type scope struct {
	testing.TB
	cleanups []func()
	err      error
}

func (*scope) Helper()             {}
func (s *scope) Cleanup(f func())  { s.cleanups = append(s.cleanups, f) }
func (s *scope) Fatal(args ...any) { s.Fatalf("%s", fmt.Sprint(args...)) }

func (s *scope) Fatalf(format string, args ...any) {
	s.err = fmt.Errorf(format, args...)
	runtime.Goexit()
}
