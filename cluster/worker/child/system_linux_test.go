//go:build !portable

package child

import (
	"testing"

	"golang.org/x/sys/unix"
)

func TestEveryThreadGetsThePriority(t *testing.T) {
	pid := open(t, func(o *Options) { o.Nice = 7 }).PID()
	for _, id := range threadIDs(pid) {
		wantNice(t, id, 7)
	}
}

// glibc gives every thread a stack of the size of the limit, and those stacks count against RLIMIT_DATA.
func TestStackLimitIsNotInherited(t *testing.T) {
	for _, size := range []string{"64", "$(ulimit -H -s)"} {
		inShell(t, "ulimit -S -s "+size+"; exec", func(t *testing.T) {
			var l unix.Rlimit
			if err := unix.Prlimit(open(t, nil).PID(), unix.RLIMIT_STACK, nil, &l); err != nil || l.Cur != min(l.Max, stackBytes) {
				t.Errorf("the process has the stack limit %+v (%v)", l, err)
			}
		})
	}
}

func TestSoftDataLimitIsNotInherited(t *testing.T) {
	inShell(t, "ulimit -S -d 1000000; exec", func(t *testing.T) {
		var l unix.Rlimit
		if err := unix.Prlimit(open(t, nil).PID(), unix.RLIMIT_DATA, nil, &l); err != nil || l.Cur != l.Max {
			t.Errorf("the process has the data limit %+v (%v)", l, err)
		}
	})
}
