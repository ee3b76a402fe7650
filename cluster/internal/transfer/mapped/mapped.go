package mapped

import (
	"errors"
	"runtime/debug"

	"rpp-node/cluster/fault"
)

// Read calls read, and returns an error if read touches memory that is no longer there. It covers only the calling
// goroutine.
func Read(read func()) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		cause := recover()
		if _, isFault := cause.(interface{ Addr() uintptr }); isFault {
			lost := fault.New(fault.CodeWitness, "%w", ErrLost)
			lost.Remedy = "submit the job again, and leave its traces file unchanged until the call has ended"
			err = lost
		} else if cause != nil {
			panic(cause)
		}
	}()
	read()
	return nil
}

// ErrLost is wrapped by the errors of Read.
var ErrLost = errors.New("the traces file became shorter, or unreadable, while it was in use")
