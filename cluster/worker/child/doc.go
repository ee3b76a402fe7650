// Package child runs each device of a worker in a child process (cluster/worker/device), so that a task
// that crashes or exhausts its process cannot harm the worker.
//
// The package starts the process with a memory limit and a low priority, and sends it keys and tasks. It
// asks the process to stop a task that exceeds its time limit or is cancelled, and kills a process that does not stop
// in time. If the process exits by itself, the package determines whether it crashed or ran out of memory.
// A new process is started when the next task needs one, after a backoff that grows while processes keep failing.
//
// A task that pre-empts another task runs in a second process, while the first process is stopped with SIGSTOP.
//
// Several Devices, called slots, can share one GPU (SharedGPU). When the GPU fails, it is set aside: the slots prove
// with CPU processes, and one goroutine tests the GPU from time to time in a separate process, until it passes.
// A process that uses a GPU is first asked by a signal to halt, and is killed only if it does not exit in time.
//
// Each process has one goroutine that waits for it to exit and one that reads its standard error. Both
// exit with the process, and Close ends the process.
package child
