package misuse

import "sync/atomic"

// RepeatedPuts counts the calls of memory.Put for a buffer that was already waiting. Another user could have had the buffer by then.
var RepeatedPuts atomic.Int64
