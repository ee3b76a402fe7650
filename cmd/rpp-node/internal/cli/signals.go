package cli

import (
	"context"
	"os/signal"
	"syscall"
)

// SignalContext is a context that ends with the first SIGINT or SIGTERM. The second ends the
// program, whatever it waits for.
func SignalContext() (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}

// InterruptError ends a command that a signal has ended, and says what that leaves behind.
type InterruptError string

func (i InterruptError) Error() string { return string(i) }

func (InterruptError) Unwrap() error { return context.Canceled }
