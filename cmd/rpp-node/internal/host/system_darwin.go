package host

import "golang.org/x/sys/unix"

// The requests that read and change the settings of a terminal.
const (
	GetTermios = unix.TIOCGETA
	SetTermios = unix.TIOCSETA
)
