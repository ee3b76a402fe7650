package rusage

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// Unlimited is the value of a limit that is not set.
const Unlimited = math.MaxInt64

// Limit returns this process's limits on a resource, such as unix.RLIMIT_DATA.
func Limit(resource int) (soft, hard int64) {
	var l unix.Rlimit
	if unix.Getrlimit(resource, &l) != nil {
		return Unlimited, Unlimited
	}
	return int64(min(l.Cur, Unlimited)), int64(min(l.Max, Unlimited))
}

// spareDescriptors is the number of file descriptors that a node needs for its next connections and files.
const spareDescriptors = 8

// DescriptorShortage returns a message if this process can open hardly any further file or connection, and otherwise "".
func DescriptorShortage() string {
	limit, _ := Limit(unix.RLIMIT_NOFILE)
	fd, err := unix.Open(os.DevNull, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err == nil {
		unix.Close(fd)
	}
	switch {
	case errors.Is(err, unix.ENFILE):
		return "its machine has reached the system's limit on open files, so it accepts no new connections"
	case errors.Is(err, unix.EMFILE), int64(fd) >= limit-spareDescriptors: // A new descriptor has the lowest free number.
		return fmt.Sprintf("it has nearly or fully used its limit of %d open files, so new connections and files may fail", limit)
	}
	return ""
}

// shellLimits lists the resource limits (ulimit) that can make the program fail, so that error messages can name them.
// A value from usualMin to usualMax is considered harmless.
var shellLimits = []struct {
	resource           int
	format             string
	unit               int64 // the limit is divided by this for format
	usualMin, usualMax int64
	errno              unix.Errno // the error of a system call that exceeds the limit, or 0
}{
	{unix.RLIMIT_AS, "%d KiB of address space (ulimit -v)", 1 << 10, Unlimited, Unlimited, unix.ENOMEM},
	{unix.RLIMIT_DATA, "%d KiB of data (ulimit -d)", 1 << 10, Unlimited, Unlimited, unix.ENOMEM},
	{unix.RLIMIT_STACK, "%d KiB for the stack of each thread (ulimit -s)", 1 << 10, 1 << 20, 16 << 20, 0},
	{unix.RLIMIT_FSIZE, "%d KiB in a file (ulimit -f)", 1 << 10, Unlimited, Unlimited, unix.EFBIG},
	{unix.RLIMIT_NOFILE, "%d open files (ulimit -n)", 1, 1024, Unlimited, unix.EMFILE},
	{unix.RLIMIT_NPROC, "%d processes and threads (ulimit -u)", 1, 1024, Unlimited, unix.EAGAIN},
	{unix.RLIMIT_CPU, "%d s of CPU time (ulimit -t)", 1, Unlimited, Unlimited, 0},
}

// hintPrefix begins every list of limits.
const hintPrefix = "the limits of the process are "

// UnusualLimits describes the limits of this process that are set to values which can make it or its children fail. It
// returns "" if there are no such limits.
func UnusualLimits() string { return describeLimits(nil) }

// LimitHint returns the text to append to a failed system call's error if a limit may have caused it. It returns ""
// otherwise, and if the error already names the limits.
func LimitHint(err error) string {
	if hint := describeLimits(err); err != nil && hint != "" && !strings.Contains(err.Error(), hintPrefix) {
		return "; " + hint
	}
	return ""
}

// WithLimits appends to the error of a child process the limits that may have caused it, or else all unusual limits. It
// returns err unchanged if there are no such limits, or if err already names them. err must not be nil.
func WithLimits(err error) error {
	if hint := cmp.Or(describeLimits(err), UnusualLimits()); hint != "" && !strings.Contains(err.Error(), hintPrefix) {
		return fmt.Errorf("%w; %s", err, hint)
	}
	return err
}

// describeLimits lists the limits that can have caused an error, or all unusual limits if the error is nil.
func describeLimits(err error) string {
	var found []string
	for _, l := range shellLimits {
		value, _ := Limit(l.resource)
		if value == Unlimited {
			continue
		}
		unusual := value < l.usualMin || value > l.usualMax
		if (err == nil && unusual) || hasCause(err, l.errno) {
			found = append(found, fmt.Sprintf(l.format, value/l.unit))
		}
	}
	if len(found) == 0 {
		return ""
	}
	return hintPrefix + strings.Join(found, ", ")
}

// hasCause is like errors.Is, except that EAGAIN matches only if it comes from starting a process. Elsewhere, EAGAIN
// means that a lock is held, and not that a limit was reached.
func hasCause(err error, cause unix.Errno) bool {
	return errors.Is(err, cause) && (cause != unix.EAGAIN || strings.Contains(err.Error(), "fork/exec"))
}
