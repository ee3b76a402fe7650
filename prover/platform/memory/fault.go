package memory

import "runtime/debug"

// FaultError says that a mapped file could not be read, usually because it has become shorter.
type FaultError struct{}

func (*FaultError) Error() string { return "a file became shorter or unreadable while it was read" }

// GuardFaults runs work that reads a mapped file. A fault on this goroutine, which would otherwise end the process,
// becomes a panic with a *FaultError. Catch turns that panic into a result.
func GuardFaults(work func()) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case interface{ Addr() uintptr }:
			panic(new(FaultError))
		default:
			panic(cause)
		}
	}()
	work()
}
