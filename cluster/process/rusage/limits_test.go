package rusage

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestErrorsNameOnlyTheLimitThatCausesThem(t *testing.T) {
	for resource, most := range map[int]uint64{unix.RLIMIT_FSIZE: 1 << 40, unix.RLIMIT_NPROC: 1 << 30} {
		var old unix.Rlimit
		if err := unix.Getrlimit(resource, &old); err != nil {
			t.Fatal(err)
		}
		if err := unix.Setrlimit(resource, &unix.Rlimit{Cur: min(old.Cur, most), Max: old.Max}); err != nil {
			t.Fatal(err)
		}
		defer unix.Setrlimit(resource, &old)
	}
	for err, want := range map[error]string{
		&os.PathError{Op: "write", Err: unix.EFBIG}:           "(ulimit -f)",
		&os.PathError{Op: "open", Err: unix.EMFILE}:           "(ulimit -n)",
		&os.PathError{Op: "fork/exec", Err: unix.EAGAIN}:      "(ulimit -u)",
		&os.PathError{Op: "flock", Err: unix.EAGAIN}:          "",
		&os.PathError{Op: "open", Err: unix.ENOENT}:           "",
		fmt.Errorf("%w%s", unix.EFBIG, LimitHint(unix.EFBIG)): "",
	} {
		if got := LimitHint(err); !strings.HasSuffix(got, want) || strings.Count(got, "ulimit") != strings.Count(want, "ulimit") {
			t.Errorf("%v: the note is %q, want %q", err, got, want)
		}
	}
}

func TestDescriptorShortage(t *testing.T) {
	var old unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &old); err != nil {
		t.Fatal(err)
	}
	defer unix.Setrlimit(unix.RLIMIT_NOFILE, &old)
	for limit, short := range map[uint64]bool{3: true, spareDescriptors: true, 200: false} {
		if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: limit, Max: old.Max}); err != nil {
			t.Fatal(err)
		}
		if got := DescriptorShortage(); (got != "") != short {
			t.Errorf("with a limit of %d files: %q", limit, got)
		}
	}
}
