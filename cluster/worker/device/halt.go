package device

import (
	"syscall"
	"time"
)

// HaltSignal asks a process that uses a GPU to finish the work that it has queued there, and to exit. Killing such a
// process could hang or corrupt the other processes on the GPU. The usual termination signals are unsuitable, because a
// terminal or a service manager sends them to a worker's devices too.
const HaltSignal = syscall.SIGALRM

// HaltTimeout is how long a process may take to halt before it is killed, or exits regardless. It is short, because an
// urgent job may be waiting for the device.
const HaltTimeout = 3 * time.Second
