//go:build !linux || portable

package child

import "syscall"

// haltWithParent does nothing in this build. The Linux version has the kernel send device.HaltSignal to a child process
// that uses a GPU when its parent, the worker, dies.
func haltWithParent(*syscall.SysProcAttr) {}
