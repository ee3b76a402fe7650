package terminal

import (
	"io"
	"os"
	"strconv"

	"golang.org/x/term"
)

// Is says whether somebody sees what is written to w at once.
func Is(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// Width is how many columns w shows: what COLUMNS says, or the terminal. It is 0 for
// a file or a pipe, whose lines are as long as they are.
func Width(w io.Writer) int {
	if n, err := strconv.Atoi(os.Getenv("COLUMNS")); err == nil && n > 0 {
		return n
	}
	columns, _ := size(w)
	return columns
}

// Height is how many rows w shows. It is 0 for a file or a pipe.
func Height(w io.Writer) int {
	_, rows := size(w)
	return rows
}

// size is zero unless w is a terminal.
func size(w io.Writer) (columns, rows int) {
	if f, ok := w.(*os.File); ok {
		columns, rows, _ = term.GetSize(int(f.Fd())) // Both are zero after an error.
	}
	return columns, rows
}

// EraseScreen empties a terminal, and moves its cursor to the top.
func EraseScreen(w io.Writer) { _, _ = io.WriteString(w, "\x1b[H\x1b[J") }
