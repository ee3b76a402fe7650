package child

import "time"

// This file has the timeouts and limits with which a worker supervises the child process of each of its devices.

const (
	// MaxCrashTextBytes bounds the part of a process's standard error that is kept for the report of a crash.
	MaxCrashTextBytes = 4 << 10
	// MaxLineBytes bounds a line of standard error that is logged.
	MaxLineBytes = 1 << 10

	// The next four timeouts are the initial limits of watchdogs, which double when they expire (watchdog.go).

	// startTimeout and gpuStartTimeout are how long a process may take to become ready.
	startTimeout    = 10 * time.Second
	gpuStartTimeout = 5 * time.Minute
	// gpuTestTimeout is how long the test of a GPU that is out of service may take, after the test's process is ready.
	gpuTestTimeout = 2 * time.Minute
	// calibrateTimeout is how long the calibration (speed measurement) of one circuit family may take.
	calibrateTimeout = 30 * time.Second

	// doublingsMax is how many times the limit of a watchdog can double.
	doublingsMax = 6
	// pollsPerLimit is how many times a watchdog reads the CPU time of a process in the span of its limit.
	pollsPerLimit = 20
	// A watchdog counts a process as idle while it uses less than this fraction of a core. The fraction for a GPU is
	// higher, because its driver may poll while it hangs.
	cpuIdleFraction, gpuIdleFraction = 0.002, 0.05
	// calibrationAttempts bounds the measurements of one circuit family. The other devices of the worker wait
	// meanwhile.
	calibrationAttempts = 3
	// A calibration is repeated if the process seems to have been suspended: its wall time exceeds suspendedWallMin, and
	// is more than suspendedWallFactor times its CPU time.
	suspendedWallMin, suspendedWallFactor = 2 * time.Second, 10

	// A cancelled process may take as long to stop as a restart would cost, within these bounds. The time to reload its
	// keys counts for at most stopTimeoutForKeys, because the next task may need none of them.
	stopTimeoutMin, stopTimeoutMax = 250 * time.Millisecond, 10 * time.Second
	stopTimeoutForKeys             = 2 * time.Second
	// idleStopTimeout is the extra time that a cancelled process gets while no other task needs its device.
	idleStopTimeout = 15 * time.Second
	// contextMargin is a safety factor for Options.ContextFraction, an estimate of the GPU memory that the driver takes for
	// the other processes on the same GPU.
	contextMargin = 2

	// gpuCrashesMax is the number of consecutive failures (Device.failureCount) at which a crash takes a GPU out of
	// service. A single crash may be the fault of a job.
	gpuCrashesMax = 3
	// closeTimeout is how long an idle process may take to exit after its input is closed.
	closeTimeout = time.Second
	// killTimeout is how long a killed process may take to end before the device counts as stuck.
	killTimeout = 5 * time.Second
	// restartBackoffMin is the delay before a new process after one crash or failed start. Each further consecutive
	// failure doubles the delay, up to restartBackoffMax.
	restartBackoffMin = 50 * time.Millisecond
	restartBackoffMax = 10 * time.Second

	// A process maps more memory than it uses: reservedBytes for the Go runtime, and 1/reservedDivisor of the device's
	// memory so that data can be extended in place. The system counts both against RLIMIT_DATA.
	reservedBytes   = 128 << 20
	reservedDivisor = 8
	// stackBytes is the stack that each thread after the first maps, in a program that is linked with glibc.
	stackBytes = 8 << 20
	// runtimeAddressBytes of address space hold the program and the Go runtime's empty tables. They count only
	// against RLIMIT_AS.
	runtimeAddressBytes = 1408 << 20
	// deviceBytesMin is the smallest memory for which a device is worth starting.
	deviceBytesMin = 64 << 20

	// niceMax is the nice value of the lowest priority.
	niceMax = 19
)
