package terminal

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"rpp-node/prover/platform/plaintext"
)

// noteMax bounds a note, which may repeat what was typed.
const noteMax = 4 << 10

// Notes shows what a command is doing: on one line that is rewritten on a terminal, as
// plain lines elsewhere. Several goroutines may speak.
type Notes struct {
	w        io.Writer // nil to show nothing
	terminal bool

	mu       sync.Mutex
	shown    int    // width of what stands on the line
	activity string // for KeepAlive; empty after Clear
	shownAt  time.Time
}

// NewNotes shows notes on w, or nowhere if that is nil.
func NewNotes(w io.Writer) *Notes { return &Notes{w: w, terminal: w != nil && Is(w)} }

// Rewritten says that notes take each other's place, as they do on a terminal.
func (n *Notes) Rewritten() bool { return n.terminal }

// Say puts a note up.
func (n *Notes) Say(what string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.activity = what
	n.show(what)
}

// show writes a note. The caller holds mu.
func (n *Notes) show(what string) {
	n.shownAt = time.Now()
	what = strings.ReplaceAll(plaintext.Screen(what, noteMax), "\n", " ")
	switch {
	case n.w == nil:
	case n.terminal:
		n.rewrite(what)
	default:
		fmt.Fprintln(n.w, what)
	}
}

// rewrite puts a note in place of the one before, cut so that it stays on its line.
func (n *Notes) rewrite(what string) {
	text := []rune(what)
	if width := Width(n.w); width > 1 && len(text) >= width {
		text = append(text[:width-2], '…')
	}
	fmt.Fprintf(n.w, "\r%-*s", n.shown, string(text))
	n.shown = len(text)
}

// Clear takes the last note off the terminal.
func (n *Notes) Clear() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.activity = ""
	if n.terminal && n.shown > 0 {
		n.rewrite("")
		fmt.Fprint(n.w, "\r")
	}
}

// EraseLine removes any note from a terminal, for a writer that does not have the Notes.
func EraseLine(w io.Writer) {
	if Is(w) {
		fmt.Fprintf(w, "\r%*s\r", max(Width(w)-1, 0), "")
	}
}
