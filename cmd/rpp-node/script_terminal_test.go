package main

import (
	"os"

	"golang.org/x/sys/unix"
)

// leaveTerminal gives up the terminal in which the tests were started, if there is one. A command that lacks a
// passphrase would otherwise ask for it there, and wait.
func leaveTerminal() {
	terminal, err := os.Open("/dev/tty")
	if err != nil {
		return
	}
	defer terminal.Close()
	if err := unix.IoctlSetInt(int(terminal.Fd()), unix.TIOCNOTTY, 0); err != nil {
		panic(err)
	}
}
