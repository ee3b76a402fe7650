package child

import (
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/worker/device"
)

// openUnkillable opens a device whose process is stopped, and survives every kill until end is called.
func openUnkillable(t *testing.T) (r *rig, end func()) {
	var mortal atomic.Bool
	r = open(t, func(o *Options) {
		o.killTimeout = 50 * time.Millisecond
		o.kill = func(p *os.Process) {
			if mortal.Load() {
				killGroup(p)
			}
		}
	})
	p := r.current
	if err := p.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	// Until the signal takes effect, the process can still see the end of its input and exit.
	var status syscall.WaitStatus
	for !status.Stopped() {
		if _, err := syscall.Wait4(p.cmd.Process.Pid, &status, syscall.WUNTRACED, nil); err != nil && err != syscall.EINTR {
			t.Fatal(err)
		}
	}
	end = func() {
		mortal.Store(true)
		p.terminate()
		for stuck, changed := r.Stuck(); stuck; stuck, changed = r.Stuck() {
			<-changed
		}
	}
	t.Cleanup(end)
	return r, end
}

func TestUnkillableProcessMakesTheDeviceStuck(t *testing.T) {
	j := small(t)
	r, end := openUnkillable(t)
	slow := *j
	slow.task.TimeLimit = 10 * time.Millisecond
	r.fails(t, &slow, device.Unavailable)
	if stuck, _ := r.Stuck(); !stuck {
		t.Fatal("the device is not stuck")
	}
	r.fails(t, j, device.Unavailable)
	if r.current != nil || r.pendingStart != nil {
		t.Error("a second process was started beside the one that hangs")
	}
	end()
	r.proves(t, j)
}

func TestUnkillableProcessDoesNotBlockClose(t *testing.T) {
	r, _ := openUnkillable(t)
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	if stuck, _ := r.Stuck(); !stuck {
		t.Error("Close returned, and the process that hangs is not reported")
	}
}
