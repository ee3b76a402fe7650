package overwrite

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// File is a path that a command reads or writes. The path - is standard input or standard output.
type File struct {
	Role string // how messages name the file, such as --out
	Path string
	Tree bool // if the input is a directory, every existing file below it is an input
	Kind Kind // of an output; nil if it may replace no file
}

// List returns files that have the same role.
func List(role string, paths ...string) (files []File) {
	for _, path := range paths {
		files = append(files, File{Role: role, Path: path})
	}
	return files
}

// Files are the files of one run of a command.
type Files struct {
	Inputs, Outputs []File
	// MayReplace, if set, is called for an output that is also an input, and can allow it.
	MayReplace func(out, in File) bool
}

// Check refuses an output that is also an input or another output.
func (f *Files) Check() error {
	for i, out := range f.Outputs {
		path := out.resolve("/dev/stdout")
		for _, in := range f.Inputs {
			if in.includes(path) && (f.MayReplace == nil || !f.MayReplace(out, in)) {
				return fmt.Errorf("%s: writing %s would destroy the input %s (%s), which the result cannot replace; choose another output file", out.Role, out.Path, in.Path, in.Role)
			}
		}
		for _, other := range f.Outputs[:i] {
			if sameTarget(path, other.resolve("/dev/stdout")) {
				return fmt.Errorf("%s: %s is the same file as the output %s (%s); give each output its own file", out.Role, out.Path, other.Path, other.Role)
			}
		}
	}
	return nil
}

func (f File) resolve(standardStream string) string {
	if f.Path == "-" {
		return standardStream
	}
	return f.Path
}

// includes reports whether writing to a path changes the input. Only a regular file has content to lose.
func (f File) includes(path string) bool {
	written, err := os.Stat(path)
	if err != nil || !written.Mode().IsRegular() {
		return false
	}
	input, err := os.Stat(f.resolve("/dev/stdin"))
	if err != nil {
		return false
	}
	if !f.Tree || !input.IsDir() {
		return os.SameFile(input, written)
	}
	if written.Size() == 0 { // The shell or mktemp may just have created it for the output.
		return false
	}
	target, _ := BehindLinks(path) // Stat has followed the same links.
	return isBelow(path, input) || isBelow(target, input)
}

// isBelow reports whether a directory is one of the parents of a path.
func isBelow(path string, dir fs.FileInfo) bool {
	var previous fs.FileInfo
	for parent := parentOf(path); ; parent += "/.." {
		info, err := os.Stat(parent)
		if err != nil || os.SameFile(info, previous) { // The root is its own parent.
			return false
		}
		if os.SameFile(info, dir) {
			return true
		}
		previous = info
	}
}

// sameTarget reports whether two paths name one file, which need not exist yet. Outputs may share a
// device, such as /dev/null or a terminal.
func sameTarget(a, b string) bool {
	if info, err := os.Stat(a); err == nil {
		other, err := os.Stat(b)
		return err == nil && os.SameFile(info, other) && info.Mode()&fs.ModeCharDevice == 0
	}
	a, errA := BehindLinks(a)
	b, errB := BehindLinks(b)
	if errA != nil || errB != nil || filepath.Base(a) != filepath.Base(b) {
		return false
	}
	dirA, errA := os.Stat(parentOf(a))
	dirB, errB := os.Stat(parentOf(b))
	if errA != nil || errB != nil { // The command may create the directories.
		return filepath.Clean(a) == filepath.Clean(b)
	}
	return os.SameFile(dirA, dirB)
}

// parentOf is filepath.Dir without cleaning, because .. may follow a symbolic link.
func parentOf(path string) string {
	dir, _ := filepath.Split(path)
	return dir + "."
}

// linksMax is how many symbolic links may lead to each other, as for the kernel.
const linksMax = 40

// BehindLinks follows the symbolic links at a path, to a file that need not be there.
func BehindLinks(name string) (string, error) {
	for range linksMax {
		to, err := os.Readlink(name)
		if err != nil {
			return name, nil // no link, or nothing at all
		}
		if !filepath.IsAbs(to) {
			to = name[:strings.LastIndexByte(name, '/')+1] + to // not cleaned: .. may follow a link
		}
		name = to
	}
	return "", syscall.ELOOP
}

// StdoutFD is the descriptor that - stands for.
const StdoutFD = 1

// Descriptor returns the open file descriptor that a name refers to. Opening such a file by name
// would replace a file that the shell is appending to.
func Descriptor(name string) (fd int, ok bool) {
	switch name {
	case "-", "/dev/stdout":
		return StdoutFD, true
	case "/dev/stderr":
		return StdoutFD + 1, true
	}
	for _, dir := range []string{"/dev/fd/", "/proc/self/fd/"} {
		if digits, ok := strings.CutPrefix(name, dir); ok {
			n, err := strconv.ParseUint(digits, 10, 31)
			return int(n), err == nil
		}
	}
	return 0, false
}
