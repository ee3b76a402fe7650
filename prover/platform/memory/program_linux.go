//go:build !portable

package memory

import (
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
)

// ReleaseProgram gives back the pages of the program's code and constants: 34 MiB of a node, of
// which a proof uses 3. These come back from the system's cache of files at their next use.
func ReleaseProgram() {
	for _, m := range program() {
		m.advise(syscall.MADV_DONTNEED) // the pages are the file's: nothing is lost
	}
}

// program is where the program's code and constants lie; none, if the system does not say.
var program = sync.OnceValue(func() []span {
	name, err := os.Readlink("/proc/self/exe")
	if err != nil {
		return nil
	}
	smaps, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		return nil
	}
	found := unchanged(string(smaps), name)
	for _, m := range found {
		m.divide()
	}
	return found
})

// span is a mapping's addresses.
type span struct{ from, to uintptr }

// advise is for advice that may be left: without it everything works.
func (m span) advise(advice uintptr) {
	_, _, _ = syscall.Syscall(syscall.SYS_MADVISE, m.from, m.to-m.from, advice)
}

// programPiece is how much of the program one use brings back at most.
const programPiece = 16 << 10

// divide makes pieces of a mapping, by advice for every second one. Where the cache of files
// has pages of 2 MiB, one use of a byte brings back as much of it as its mapping covers.
func (m span) divide() {
	first := (m.from + programPiece - 1) &^ (programPiece - 1)
	for a := first; a+programPiece <= m.to; a += 2 * programPiece {
		span{a, a + programPiece}.advise(syscall.MADV_RANDOM)
	}
}

// unchanged are the program's mappings, in the list that proc_pid_smaps(5) describes, that
// cannot be written and hold what the file does. The breakpoints of a debugger are changes.
func unchanged(smaps, program string) (found []span) {
	var m span
	for line := range strings.Lines(smaps) {
		// from-to permissions offset device inode file, or: name: value kB
		f := strings.SplitN(strings.TrimSpace(line), " ", 6)
		switch from, to, isRange := strings.Cut(f[0], "-"); {
		case isRange:
			m = span{}
			if len(f) == 6 && f[1][1] == '-' && strings.TrimSpace(f[5]) == program {
				m = span{address(from), address(to)}
			}
		case f[0] == "Anonymous:" && m.from < m.to && strings.TrimSpace(line[len(f[0]):]) == "0 kB":
			found = append(found, m)
		}
	}
	return found
}

func address(digits string) uintptr {
	a, _ := strconv.ParseUint(digits, 16, 64)
	return uintptr(a)
}
