// Package terminal shows the progress of a command on a terminal, and reports the terminal's width.
//
// Commands call it. Only Notes.KeepAlive starts a goroutine, and several goroutines may report progress at once.
// Text from other sources is shown as plain text, so it cannot control the terminal.
package terminal
