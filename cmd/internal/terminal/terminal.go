package terminal

import (
	"io"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// Is says whether somebody sees what is written to w at once.
func Is(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// Width is how many columns w shows: what COLUMNS says, or the terminal. It is 0 for
// a file or a pipe, whose lines are as long as they are.
func Width(w io.Writer) int {
	if n, err := strconv.Atoi(os.Getenv("COLUMNS")); err == nil && n > 0 {
		return n
	}
	return int(size(w).Col)
}

// Height is how many rows w shows. It is 0 for a file or a pipe.
func Height(w io.Writer) int { return int(size(w).Row) }

// size is zero unless w is a terminal.
func size(w io.Writer) unix.Winsize {
	f, ok := w.(*os.File)
	if !ok {
		return unix.Winsize{}
	}
	size, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ)
	if err != nil {
		return unix.Winsize{}
	}
	return *size
}

// EraseScreen empties a terminal, and moves its cursor to the top.
func EraseScreen(w io.Writer) { _, _ = io.WriteString(w, "\x1b[H\x1b[J") }
