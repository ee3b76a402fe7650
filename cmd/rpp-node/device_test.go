package main

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/worker/device"
	"rpp-node/cmd/rpp-node/internal/exit"
)

// A device goes on when a signal reaches all processes of a service, and ends in order, not by
// a signal, when the worker is gone that reads what it says.
func TestDeviceAlone(t *testing.T) {
	program, err := exec.LookPath("rpp-node") // testscript has put it there
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, "device", "--threads", "1")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, itsOut, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stdout, cmd.Stderr = itsOut, itsOut
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	itsOut.Close()
	stuck := time.AfterFunc(processTimeout, func() { cmd.Process.Kill() })
	defer stuck.Stop()

	if err := device.WriteMagic(in); err != nil {
		t.Fatal(err)
	}
	if err := device.ReadMagic(out); err != nil {
		t.Fatal(err)
	}
	if m, err := device.Read(out); err != nil {
		t.Fatalf("%T, %v", m, err)
	}
	for i, s := range []syscall.Signal{syscall.SIGHUP, syscall.SIGTERM, syscall.SIGINT, syscall.SIGPIPE} {
		if err := cmd.Process.Signal(s); err != nil {
			t.Fatal(err)
		}
		if err := device.Write(in, &device.Task{ID: uint64(i), Spec: []byte("none")}); err != nil {
			t.Fatalf("after %s: %v", s, err)
		}
		if m, err := device.Read(out); err != nil {
			t.Fatalf("after %s: %v", s, err)
		} else if f, ok := m.(*device.Failed); !ok || f.ID != uint64(i) {
			t.Errorf("after %s: %T", s, m)
		}
	}
	out.Close()
	if err := device.Write(in, &device.Task{ID: 9, Spec: []byte("none")}); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code != exit.Runtime {
		t.Errorf("nobody reads it: %s, want exit status %d", cmd.ProcessState, exit.Runtime)
	}
}
