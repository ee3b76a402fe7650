package tempfile

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"sync"
	"syscall"
)

const filePrefix = ".rpp-write"

// ownName matches the results of newName.
var ownName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^\.?rpp-[a-z]+-[0-9a-f]{16}\.tmp$`)
})

func newName(dir, prefix string) string {
	return fmt.Sprintf("%s%s-%016x.tmp", dir, prefix, rand.Uint64())
}

// errTaken says that another process has deleted a new entry before it was locked.
var errTaken = errors.New("another process has deleted the temporary file")

// createAttempts limits how often an entry is created again after errTaken.
const createAttempts = 100

// createLocked makes an entry in dir with create, and locks it until it is closed.
func createLocked(dir, prefix string, create func(name string) (*os.File, error)) (*os.File, error) {
	for range createAttempts {
		f, err := create(newName(dir, prefix))
		if errors.Is(err, errTaken) {
			continue
		} else if err != nil {
			return nil, err
		}
		lock(f)
		if _, err := os.Lstat(f.Name()); err == nil {
			return f, nil
		}
		_ = f.Close() // Nothing was written.
	}
	return nil, fmt.Errorf("%s: %w", dir, errTaken)
}

// lock marks an entry as in use. On a file system without locks it does nothing, and removeIfUnlocked then deletes nothing.
func lock(f *os.File) {
	for syscall.Flock(int(f.Fd()), syscall.LOCK_EX) == syscall.EINTR {
	}
}

// visited has the directories that removeAbandoned has read. Reading a directory for every file would take quadratic time.
var visited sync.Map

// removeAbandoned deletes what killed processes have left in dir. A failure must not prevent the caller's own write.
func removeAbandoned(dir string) {
	if _, again := visited.LoadOrStore(dir, true); again {
		return
	}
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if ownName().MatchString(e.Name()) && (e.IsDir() || e.Type().IsRegular()) {
			removeIfUnlocked(dir + e.Name())
		}
	}
}

// removeIfUnlocked does not descend into another user's directory, because anyone can choose such a name in $TMPDIR.
func removeIfUnlocked(path string) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
	if err != nil {
		return
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil || info.IsDir() && int(info.Sys().(*syscall.Stat_t).Uid) != os.Geteuid() {
		return
	}
	// NFS grants only a shared lock on a file that is open for reading.
	if syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) == nil {
		_ = os.RemoveAll(path)
	}
}
