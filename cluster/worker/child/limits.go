package child

import "time"

const (
	// MaxCrashTextBytes bounds what is kept of a process's last words.
	MaxCrashTextBytes = 4 << 10
	// MaxLineBytes bounds a line of standard error that is logged.
	MaxLineBytes = 1 << 10

	// These four limits are the first values of allowances.
	// startTimeout is how long a process may take to be ready.
	startTimeout    = 10 * time.Second
	gpuStartTimeout = 5 * time.Minute
	// gpuTestTimeout is how long the test of a GPU that is set aside may take, after its process is ready.
	gpuTestTimeout = 2 * time.Minute
	// calibrateTimeout is how long the calibration of one family may take.
	calibrateTimeout = 30 * time.Second

	// doublingsMax is how often an allowance doubles.
	doublingsMax = 6
	// pollsPerLimit is how often the CPU time of a process is read within an allowance.
	pollsPerLimit = 20
	// A process is idle while it uses less than this fraction of a core. A GPU's driver may poll while it hangs.
	cpuIdleFraction, gpuIdleFraction = 0.002, 0.05
	// calibrationAttempts is how often one family is measured at most. The other devices of the worker wait meanwhile.
	calibrationAttempts = 3
	// A sample is measured again if it has taken more than suspendedWallMin, and suspendedWallFactor times its CPU time.
	suspendedWallMin, suspendedWallFactor = 2 * time.Second, 10

	// A cancelled process may take as long to stop as a restart would cost, within these bounds. Its keys count for
	// at most stopTimeoutForKeys, because the next task may need none of them.
	stopTimeoutMin, stopTimeoutMax = 250 * time.Millisecond, 10 * time.Second
	stopTimeoutForKeys             = 2 * time.Second
	// idleStopTimeout is how much longer it may take while no other task needs its device.
	idleStopTimeout = 15 * time.Second
	// contextMargin multiplies Options.ContextFraction, which is only an estimate.
	contextMargin = 2

	// gpuCrashesMax processes that crash in a row set their GPU aside. One crash may be the fault of a job.
	gpuCrashesMax = 3
	// closeTimeout is how long an idle process may take to end by itself.
	closeTimeout = time.Second
	// killTimeout is how long a killed process may take to end before the device counts as stuck.
	killTimeout = 5 * time.Second
	// restartBackoffMin is the pause after one process that ended by itself; each further one
	// doubles it up to restartBackoffMax.
	restartBackoffMin = 50 * time.Millisecond
	restartBackoffMax = 10 * time.Second

	// reservedBytes, and reservedDivisor of a device's memory, are mapped and not used: by the
	// Go runtime, and as room for what is extended where it lies. The system counts them
	// against RLIMIT_DATA all the same.
	reservedBytes   = 128 << 20
	reservedDivisor = 8
	// stackBytes more are mapped for each further thread, in a program that is linked with glibc.
	stackBytes = 8 << 20
	// runtimeAddressBytes of address space hold the program and the Go runtime's empty tables. They count only against RLIMIT_AS.
	runtimeAddressBytes = 1408 << 20
	// deviceBytesMin is the smallest memory for which a device is worth starting.
	deviceBytesMin = 64 << 20

	// niceMax is the lowest priority.
	niceMax = 19
)
