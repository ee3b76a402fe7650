package cli

import (
	"context"
	"os/signal"
	"syscall"
)

// SignalContext returns a context that the first SIGINT or SIGTERM cancels. A second signal ends
// the program immediately.
func SignalContext() (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}

// InterruptError is the error of a command that a signal has interrupted. It describes the state
// that the command leaves behind.
type InterruptError string

func (i InterruptError) Error() string { return string(i) }

func (InterruptError) Unwrap() error { return context.Canceled }
