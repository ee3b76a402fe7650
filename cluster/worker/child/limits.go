package child

import "time"

// A worker runs the prover of each device in a child process, which can crash, hang or use too much memory. This file
// has the limits with which the worker supervises that process, grouped by the mechanism that applies them.

const (
	// MaxCrashTextBytes bounds the part of a process's standard error that is kept for the report of a crash.
	MaxCrashTextBytes = 4 << 10
	// MaxLineBytes bounds a line of standard error that is logged.
	MaxLineBytes = 1 << 10

	// Detecting a hang (watchdog.go). Some work reports no progress, so a watchdog polls the CPU time of the process. It
	// expires once the process has been idle, or has computed, for its whole limit. The limit then doubles, so that the
	// work eventually succeeds on a slow machine. The next four timeouts are the initial limits.

	// startTimeout and gpuStartTimeout are how long a process may take to become ready.
	startTimeout    = 10 * time.Second
	gpuStartTimeout = 5 * time.Minute
	// gpuTestTimeout is how long the test of a GPU that is out of service may take, after the test's process is ready.
	gpuTestTimeout = 2 * time.Minute
	// calibrateTimeout is how long the calibration of one circuit family may take.
	calibrateTimeout = 30 * time.Second

	// doublingsMax is how many times the limit of a watchdog can double. A limit of 10 s thus grows to at most 640 s.
	doublingsMax = 6
	// pollsPerLimit is how many times a watchdog reads the CPU time of a process in the span of its limit.
	pollsPerLimit = 20
	// A watchdog counts a process as idle while it uses less than this fraction of a core. The fraction for a GPU is
	// higher, because its driver may poll while it hangs.
	cpuIdleFraction, gpuIdleFraction = 0.002, 0.05

	// Calibration (calibrate.go). The worker measures a device's speed by timing a sample proof of a circuit family (a
	// kind of circuit).

	// calibrationAttempts bounds the measurements of one family, because the worker's other devices wait meanwhile.
	calibrationAttempts = 3
	// The time of a suspended process says nothing about its speed, so a CPU's measurement is repeated if its wall
	// time exceeds both suspendedWallMin and suspendedWallFactor times its CPU time.
	suspendedWallMin, suspendedWallFactor = 2 * time.Second, 10

	// Cancelling a task (cancel.go). The worker prefers to keep the process, because a new one must start and load its
	// proving keys again. So it waits for as long as that would take, and only then kills the process. For example, a
	// process that took 1 s to start and 30 s to load its keys gets 1 s + 2 s to stop.

	// stopTimeoutMin and stopTimeoutMax bound that wait. The loading of keys counts for at most stopTimeoutForKeys,
	// because the next task may need none of them.
	stopTimeoutMin, stopTimeoutMax = 250 * time.Millisecond, 10 * time.Second
	stopTimeoutForKeys             = 2 * time.Second
	// idleStopTimeout is the extra time that a cancelled process gets while no other task needs its device.
	idleStopTimeout = 15 * time.Second

	// Sharing a GPU (exclusive.go). Even an idle process takes some GPU memory, for its driver context.

	// contextMargin is a safety factor for Options.ContextFraction, the estimate of that memory for the other processes
	// on the same GPU.
	contextMargin = 2

	// Ending and replacing a process (lifecycle.go).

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

	// Limiting memory (limitMemory and FitMemory). The system's limits count the memory that a process maps, which is
	// more than its proofs use. The next four constants describe the difference.

	// RLIMIT_DATA must allow reservedBytes for the Go runtime, and a further 1/reservedDivisor of the device's memory so
	// that data can be extended in place. For a device with 8 GiB, that is 128 MiB + 1 GiB.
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
