package child

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"rpp-node/cluster/internal/profiling"
	"rpp-node/cluster/worker/device"
	"rpp-node/cluster/worker/rusage"
)

// process is one process of a device. One task at a time uses it.
type process struct {
	cmd        *exec.Cmd
	stdin      io.WriteCloser
	stdout     *os.File
	fileSocket *os.File // the socket on which it receives memory files
	stderr     *stderrLog
	ready      device.Ready
	onGPU      bool // it uses the GPU of Options.SharedGPU
	pipeline
	// writeMu is held while a frame is written. A process always reads, unless it is paused or hangs.
	writeMu    sync.Mutex
	cancelling bool // guarded by writing; a Cancel has no answer yet

	startDuration time.Duration // until it was ready
	keyLoadNanos  atomic.Int64  // the nanoseconds that all its keys have taken

	ownedWitness atomic.Pointer[ownedWitness] // nil unless the running task or the last task has taken its witness over
	helperJoined atomic.Bool                  // a helper has joined the running task or the last task
	// reportedCPU is the processor time that its answers told of.
	reportedCPU     time.Duration
	oomKillsAtStart uint64 // kills of the system for memory, when it started

	// profiles has its own socket, because the pipes are read only while a task runs.
	profiles profiling.Remote

	done  chan struct{} // closed when it has ended
	state *os.ProcessState

	device    *Device
	haltOnce  sync.Once
	killOnce  sync.Once
	abandoned chan struct{} // closed when it has not ended within killTimeout of being killed
}

// spawn starts a process and waits until it is ready.
func (d *Device) spawn(ctx context.Context, onGPU bool) (_ *process, err error) {
	defer func() {
		if err != nil {
			err = rusage.WithLimits(err)
		}
	}()
	o := d.o
	if o.SharedGPU != nil && !onGPU {
		o.Command, o.GPUBytes = o.CPUCommand, 0
	}
	p := &process{
		stderr: &stderrLog{log: o.Log}, onGPU: onGPU, device: d,
		done: make(chan struct{}), abandoned: make(chan struct{}), oomKillsAtStart: oomKillCount(),
	}
	p.keyTracker = &d.keyTracker
	p.cmd = exec.Command(o.Command[0], o.Command[1:]...)
	p.cmd.Env = environment(o)
	p.cmd.Stderr = p.stderr
	p.cmd.WaitDelay = closeTimeout
	p.cmd.SysProcAttr = sysProcAttr()
	if p.usesGPU() {
		haltWithParent(p.cmd.SysProcAttr)
	}
	var turnLockFile *os.File // Without a GPU, its descriptor stays closed.
	if onGPU {
		turnLockFile, err = o.SharedGPU.turnFile()
		if err != nil {
			return nil, err
		}
	}
	childStdin, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	out, childStdout, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, childStdin.Close(), in.Close())
	}
	files, childFiles, err := socketPair()
	if err != nil {
		return nil, errors.Join(err, childStdin.Close(), in.Close(), out.Close(), childStdout.Close())
	}
	profiles, childProfiles, err := socketPair()
	if err != nil {
		return nil, errors.Join(err, childStdin.Close(), in.Close(), out.Close(), childStdout.Close(), files.Close(), childFiles.Close())
	}
	p.profiles.Socket = profiles
	enlargePipe(in)
	enlargePipe(out)
	p.stdin, p.stdout, p.fileSocket = in, out, files
	p.cmd.Stdin, p.cmd.Stdout, p.cmd.ExtraFiles = childStdin, childStdout, []*os.File{childFiles, turnLockFile, childProfiles}
	setChildStackLimit()
	began := time.Now()
	err = p.cmd.Start()
	childStdin.Close()
	childStdout.Close()
	childFiles.Close()
	childProfiles.Close()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("child: starting %s: %w", o.Command[0], err), p.stdin.Close(), p.stdout.Close(), p.fileSocket.Close(), profiles.Close())
	}
	d.cpuMeter.add(p)
	go func() {
		p.cmd.Wait() // the state tells more than its error
		p.state = p.cmd.ProcessState
		close(p.done)
	}()
	timeout := &d.watchdogs.start
	if o.GPUBytes > 0 {
		timeout = &d.watchdogs.gpuStart
	}
	ctx, cancel := p.withWatchdog(ctx, timeout)
	defer cancel()
	if err := p.handshake(ctx, o); err != nil {
		err = cmp.Or(context.Cause(ctx), err) // The end of ctx kills the process, which shows only as a closed pipe.
		p.killAndReap()
		if stderrTail := p.stderr.tailText(); stderrTail != "" {
			err = fmt.Errorf("%w: %s", err, stderrTail)
		}
		return nil, fmt.Errorf("child: %s did not become ready: %w", o.Command[0], err)
	}
	p.startDuration = time.Since(began)
	return p, nil
}

// startWithRetries starts one process after another, until one of them becomes ready or fails by itself.
func (d *Device) startWithRetries(ctx context.Context) (*process, error) {
	for {
		p, err := d.startProcess(ctx)
		if !errors.Is(err, errWatchdogExpired) {
			return p, err
		}
		d.o.Log.Warn("starting the device again, with a longer time limit", "device", d.o.Name, "error", err)
		for stuck, changed := d.Stuck(); stuck; stuck, changed = d.Stuck() { // Another process would hang in the same way.
			select {
			case <-changed:
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
	}
}

// socketPair returns two connected Unix sockets that no other child inherits.
func socketPair() (a, b *os.File, err error) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	syscall.CloseOnExec(fds[0])
	syscall.CloseOnExec(fds[1])
	return os.NewFile(uintptr(fds[0]), "socket"), os.NewFile(uintptr(fds[1]), "socket"), nil
}

// handshake bounds the process before it does any work, and greets it.
func (p *process) handshake(ctx context.Context, o Options) error {
	stop := context.AfterFunc(ctx, p.terminate)
	defer stop()
	if err := limitMemory(p.cmd.Process.Pid, o); err != nil {
		return err
	}
	if err := device.ReadMagic(p.stdout); err != nil {
		return err
	}
	m, err := device.Read(p.stdout)
	if err != nil {
		return err
	}
	ready, ok := m.(*device.Ready)
	if !ok {
		return fmt.Errorf("%w: %T before it was ready", device.ErrFrame, m)
	}
	p.ready = *ready
	// All threads of the runtime are there by now; later ones inherit.
	if err := setPriorityAndAffinity(p.cmd.Process.Pid, o); err != nil {
		return err
	}
	terminating := !stop()
	if terminating {
		return ctx.Err()
	}
	return device.WriteMagic(p.stdin)
}

// writeMessage writes a message that is not a request.
func (p *process) writeMessage(m device.Message) error {
	p.writeMu.Lock()
	defer p.writeMu.Unlock()
	return device.Write(p.stdin, m)
}

// writeRequest writes a message that makes the process work, after its memory file if it has one.
func (p *process) writeRequest(m device.Message, file *os.File, padding int64) error {
	p.writeMu.Lock()
	defer p.writeMu.Unlock()
	if p.cancelling { // A Cancel stops only the requests before it.
		return errCancelled
	}
	if file != nil {
		if err := device.SendFile(p.fileSocket, file, padding); err != nil {
			return err
		}
	}
	return device.Write(p.stdin, m)
}

// terminate begins to end the process. It may be called at any time.
func (p *process) terminate() {
	if p.usesGPU() {
		p.haltOnce.Do(func() { go p.halt() })
	} else {
		p.killNow()
	}
}

// killNow sends SIGKILL to the process and to whatever it has started.
func (p *process) killNow() {
	if p.hasExited() {
		return
	}
	p.device.o.kill(p.cmd.Process)
	p.killOnce.Do(func() { go p.awaitExitAfterKill() })
}

// killAndReap kills the process, waits for its end and gives back what it had.
func (p *process) killAndReap() {
	p.terminate()
	p.reap()
}

// reap waits until the process has ended or is abandoned, and gives back what it had.
func (p *process) reap() {
	select {
	case <-p.done:
	case <-p.abandoned:
		return
	}
	p.stdin.Close()
	p.stdout.Close()
	p.fileSocket.Close()
	p.profiles.Socket.Close()
}

// shutDown lets an idle process end by itself.
func (p *process) shutDown() {
	p.stdin.Close()
	killTimer := time.AfterFunc(closeTimeout, p.terminate)
	defer killTimer.Stop()
	p.reap()
}

// exitInfo says how the process ended, after it was reaped.
func (p *process) exitInfo() exitInfo {
	if !p.hasExited() {
		return exitInfo{stuck: true, stderrTail: p.stderr.tailText()}
	}
	status, _ := p.state.Sys().(syscall.WaitStatus)
	e := exitInfo{exitCode: p.state.ExitCode(), stderrTail: p.stderr.tailText(), oomKillOccurred: oomKillCount() > p.oomKillsAtStart}
	if status.Signaled() {
		e.signal = status.Signal()
	}
	return e
}

// unreportedUsage is what the process took beyond what its answers told. It is known only once the process has ended.
func (p *process) unreportedUsage() device.Usage {
	if !p.hasExited() {
		return device.Usage{}
	}
	u := device.Usage{CPU: max(p.state.UserTime()+p.state.SystemTime()-p.reportedCPU, 0)}
	if r, ok := p.state.SysUsage().(*syscall.Rusage); ok {
		u.PeakBytes = uint64(rusage.PeakBytes(r))
	}
	return u
}
