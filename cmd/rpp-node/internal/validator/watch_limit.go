package validator

import (
	"context"
	"errors"
	"fmt"
	"time"

	"rpp-node/cluster/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// watchFlags limit how long a command watches.
type watchFlags struct {
	MaxWait time.Duration `name:"max-wait" help:"Stop watching after this time, with exit code 4. The work in the cluster continues. Default: no limit." placeholder:"DURATION"`
}

// watch finds a subject, such as a job, within the time of --timeout, and then follows it until it ends.
func (f *watchFlags) watch(flags *remote.Flags, subject string, find, follow func(context.Context, *caller.Caller) error) error {
	return flags.CallUnbounded(func(ctx context.Context, to *caller.Caller) error {
		watching, stop := context.WithCancelCause(ctx)
		defer stop(nil)
		if f.MaxWait > 0 { // With a deadline on the context, the server might end the stream first, with another error.
			defer time.AfterFunc(f.MaxWait, func() { stop(exit.ErrMaxWait) }).Stop()
		}
		finding, cancel := context.WithTimeout(watching, flags.Timeout)
		defer cancel()
		err := find(finding, to)
		if err == nil {
			err = follow(watching, to)
		}
		switch {
		case err != nil && ctx.Err() != nil:
			return cli.InterruptError("interrupted; the " + subject + " continues")
		case err != nil && errors.Is(context.Cause(watching), exit.ErrMaxWait):
			return fmt.Errorf("%w; the %s continues", exit.ErrMaxWait, subject)
		}
		return err
	})
}
