package pacing

import "context"

// Progress is called whenever a transfer has advanced, with the number of bytes, or with 0 if that is unknown. It may be
// called from several goroutines, and must not block.
type Progress func(bytes int)

type progressKey struct{}

// WithProgress returns a context whose transfers report to p. A caller that waits for several calls can thus limit the
// time without progress, instead of the total time.
func WithProgress(ctx context.Context, p Progress) context.Context {
	return context.WithValue(ctx, progressKey{}, p)
}

// ProgressOf returns the function of WithProgress, or one that does nothing.
func ProgressOf(ctx context.Context) Progress {
	if p, ok := ctx.Value(progressKey{}).(Progress); ok {
		return p
	}
	return func(int) {}
}
