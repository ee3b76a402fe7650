package machine

import "syscall"

// systemAvailable estimates how many bytes of the machine's memory are available.
func systemAvailable() int64 { return availableFromSysctl(syscall.SysctlUint32, syscall.Getpagesize()) }
