package access

import "time"

const (
	// tokenLifetime is the default lifetime of a join token.
	tokenLifetime = 10 * time.Minute
)
