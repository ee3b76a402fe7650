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
	"rpp-node/cluster/process/rusage"
	"rpp-node/cluster/worker/device"
)

// process is one child process of a Device, with the worker's ends of its pipes and sockets. Requests go to its
// standard input and replies come from its standard output, as the messages of package device. One goroutine at a time
// reads the replies: the holder of the device lock, or testGPU for its separate process.
//
// Locks are taken in the order sendMu (in pipeline), then writeMu or keyTracker.mu.
type process struct {
	cmd        *exec.Cmd
	stdin      io.WriteCloser
	stdout     *os.File
	fileSocket *os.File // passes file descriptors, such as those of large witnesses, to the process
	stderr     *stderrLog
	ready      device.Ready // the first message of the process
	onGPU      bool         // the process uses the GPU of Options.SharedGPU
	pipeline
	// writeMu is held while a message is written. The process keeps reading its input unless it is paused or hangs, so
	// a write normally does not block for long.
	writeMu    sync.Mutex
	cancelling bool // guarded by writeMu; a Cancel has been sent, and its reply has not been read yet

	startDuration time.Duration // the time that the process took to become ready
	keyLoadNanos  atomic.Int64  // the total time that the process has spent loading keys

	ownedWitness atomic.Pointer[ownedWitness] // the witness that the process has taken over from the worker, or nil
	helperJoined atomic.Bool                  // a helper has joined the current or most recent task
	// reportedCPU is the sum of the CPU times in the replies of the process. The device lock guards it.
	reportedCPU     time.Duration
	oomKillsAtStart uint64 // the value of oomKillCount when the process was started

	// profiles has its own socket, because the pipes are read only while a task runs.
	profiles profiling.Remote

	done  chan struct{}    // closed when the process has exited
	state *os.ProcessState // may be read only after done is closed

	device    *Device
	haltOnce  sync.Once
	killOnce  sync.Once
	abandoned chan struct{} // closed if the process has not exited within killTimeout of SIGKILL
}

// spawn starts a process and waits until it is ready. For a slot (one of the devices that share a GPU), onGPU chooses
// between Options.Command and Options.CPUCommand.
func (d *Device) spawn(ctx context.Context, onGPU bool) (_ *process, err error) {
	defer func() {
		if err != nil {
			err = rusage.WithLimits(err)
		}
	}()
	o := d.o
	if o.SharedGPU != nil && !onGPU {
		o.Command, o.ProofPeakBytesMax = o.CPUCommand, 0
	}
	p := d.newProcess(o, onGPU)
	began, err := p.startCommand(o)
	if err != nil {
		return nil, err
	}
	d.cpuMeter.add(p)
	go func() {
		p.cmd.Wait() // The error is ignored, because ProcessState has more detail.
		p.state = p.cmd.ProcessState
		close(p.done)
	}()
	if err := d.awaitReady(ctx, p, o, began); err != nil {
		return nil, err
	}
	return p, nil
}

// newProcess returns a process whose command is configured, but not started.
func (d *Device) newProcess(o Options, onGPU bool) *process {
	p := &process{
		stderr:          &stderrLog{log: o.Log},
		onGPU:           onGPU,
		device:          d,
		done:            make(chan struct{}),
		abandoned:       make(chan struct{}),
		oomKillsAtStart: oomKillCount(),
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
	return p
}

// startCommand creates the pipes and sockets of the process, starts it, and returns the time of the start.
func (p *process) startCommand(o Options) (began time.Time, err error) {
	// The slots of a GPU take turns by locking this file. Unless p.onGPU, it is nil and the child's descriptor is closed.
	var turnLockFile *os.File
	if p.onGPU {
		turnLockFile, err = o.SharedGPU.turnFile()
		if err != nil {
			return time.Time{}, err
		}
	}
	childStdin, in, err := os.Pipe()
	if err != nil {
		return time.Time{}, err
	}
	out, childStdout, err := os.Pipe()
	if err != nil {
		return time.Time{}, errors.Join(err, childStdin.Close(), in.Close())
	}
	files, childFiles, err := socketPair()
	if err != nil {
		return time.Time{}, errors.Join(err, childStdin.Close(), in.Close(), out.Close(), childStdout.Close())
	}
	profiles, childProfiles, err := socketPair()
	if err != nil {
		return time.Time{}, errors.Join(err, childStdin.Close(), in.Close(), out.Close(), childStdout.Close(), files.Close(), childFiles.Close())
	}
	p.profiles.Socket = profiles
	enlargePipe(in)
	enlargePipe(out)
	p.stdin, p.stdout, p.fileSocket = in, out, files
	// The child expects the extra files in this order, as its descriptors 3, 4 and 5.
	p.cmd.Stdin, p.cmd.Stdout, p.cmd.ExtraFiles = childStdin, childStdout, []*os.File{childFiles, turnLockFile, childProfiles}
	setChildStackLimit()
	began = time.Now()
	err = p.cmd.Start()
	childStdin.Close()
	childStdout.Close()
	childFiles.Close()
	childProfiles.Close()
	if err != nil {
		return time.Time{}, errors.Join(fmt.Errorf("child: starting %s: %w", o.Command[0], err), p.stdin.Close(), p.stdout.Close(), p.fileSocket.Close(), profiles.Close())
	}
	return began, nil
}

// awaitReady performs the handshake under a time limit, and records how long the process has taken since began. If the
// handshake fails, it kills the process.
func (d *Device) awaitReady(ctx context.Context, p *process, o Options, began time.Time) error {
	timeout := &d.watchdogs.start
	if o.ProofPeakBytesMax > 0 { // This is set for a GPU device, which compiles its kernels when it starts.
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
		return fmt.Errorf("child: %s did not become ready: %w", o.Command[0], err)
	}
	p.startDuration = time.Since(began)
	return nil
}

// startWithRetries starts a process, and tries again for as long as the start fails by exceeding its time limit. That
// limit grows with each expiry, up to a maximum (see watchdog).
func (d *Device) startWithRetries(ctx context.Context) (*process, error) {
	for {
		p, err := d.startProcess(ctx)
		if !errors.Is(err, errWatchdogExpired) {
			return p, err
		}
		d.o.Log.Warn("starting the device again, with a longer time limit", "device", d.o.Name, "error", err)
		// Wait while a killed process has not exited, because another process would hang in the same way.
		for stuck, changed := d.Stuck(); stuck; stuck, changed = d.Stuck() {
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

// handshake limits the memory of a new process, reads its Ready message, sets its priority, and only then
// sends the protocol header that precedes all requests. If ctx ends first, the process is terminated.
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
	// The runtime of the process has started its threads by this point, and later threads inherit the priority.
	setPriority(p.cmd.Process.Pid, o.Nice)
	// stop returns false if ctx has already ended and triggered p.terminate.
	terminating := !stop()
	if terminating {
		return ctx.Err()
	}
	return device.WriteMagic(p.stdin)
}

// writeMessage writes a message that starts no work, and is therefore allowed during a cancellation.
func (p *process) writeMessage(m device.Message) error {
	p.writeMu.Lock()
	defer p.writeMu.Unlock()
	return device.Write(p.stdin, m)
}

// writeRequest writes a message that starts work in the process. If file is not nil, it is passed first; padding is the
// number of unused bytes at its end. During a cancellation, writeRequest returns errCancelled.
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

// terminate begins to end the process, without waiting for its exit. It may be called at any time, and repeatedly.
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

// killAndReap terminates the process and then reaps it.
func (p *process) killAndReap() {
	p.terminate()
	p.reap()
}

// reap waits until the process has exited, and closes its pipes and sockets. It returns early if the process is
// abandoned because it does not react to SIGKILL.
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

// shutDown closes the input of an idle process, which makes it exit, and reaps it. The process is terminated if it
// takes longer than closeTimeout.
func (p *process) shutDown() {
	p.stdin.Close()
	killTimer := time.AfterFunc(closeTimeout, p.terminate)
	defer killTimer.Stop()
	p.reap()
}

// exitInfo describes how the process has ended. It must be called after reap.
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

// unreportedUsage returns the CPU time that the replies of the process have not accounted for, and the peak memory of
// the process. Both are zero until the process has exited.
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
