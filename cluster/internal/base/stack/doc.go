// Package stack enlarges the stack of a short-lived goroutine before that goroutine needs it.
//
// A goroutine starts with a small stack, which Go doubles and copies whenever it is full. A copy takes time in
// proportion to the frames on the stack. A call of the API is dozens of frames deep when it needs more, and it needs
// more several times. One copy at the start has almost no frames to move.
package stack
