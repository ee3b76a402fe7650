// Command standin builds a stand-in for NVIDIA's driver library, which executes PTX on the CPU:
//
//	go run ./cmd/tools/standin DIR
//	LD_LIBRARY_PATH=DIR rpp-node gpu check cuda:0
//
// It needs Linux and a C23 compiler, but nothing from NVIDIA. It copies itself into DIR, because the
// library runs 'standin -compile' for each module that a program loads. Compiled modules are kept in
// the user's cache folder, under a hash of their C code.
//
// These environment variables change the behaviour of the library:
//
//	CARDS=n        The machine has n GPUs. Default: 1.
//	CAPABILITY=n   The compute capability, times ten. A module for a newer GPU is refused. Default: 89.
//	COMPUTE_MODE=n The compute mode that the GPU reports, such as 3 for one process at a time. Default: 0.
//	MPS=1          The GPU reports that the Multi-Process Service shares it.
//	MIG=1          The GPU is an instance of a Multi-Instance GPU.
//	CARD_MIB=n     The GPU has n MiB of memory. Default: 24576.
//	FREE_MIB=n     Other processes have left only n MiB of the GPU's memory.
//	FAIL_AT=n      Launch number n and all later calls fail with an ECC error.
//	HANG_AT=n      Launch number n never ends.
//	BROKEN=FILE    While FILE exists, the library cannot be initialised.
//	INIT_ERROR=n   Initialising fails with the error n, such as 803. With BROKEN, it fails only while FILE exists.
//	LOAD_ERROR=n   Loading a module fails with the error n, such as 221.
//	WIPED=1        Freeing memory fails unless the memory was wiped.
//	ORDER=0 or 1   Streams for which the host does not wait run as late (0) or as early (1) as possible. Default: both.
//	RECORD=FILE    The results of downloads and the counts of launches are written to FILE.
//	REPLAY=FILE    These results are read from FILE, over and over, and no kernel runs.
//	TRACE=FILE     The calls are appended to FILE.
//
// With LD_PRELOAD=DIR/libcuda.so.1, a Rust program gets the same seeds in every run, so its hiding proofs can be replayed.
//
// A line of the trace begins with the CPU time that the process has used outside the library, in
// nanoseconds. ID numbers the queued operations of all streams. The rest of the line is one of these:
//
//	launch ID STREAM KERNEL
//	up ID STREAM BYTES, or down ID STREAM BYTES
//	stamp ID STREAM          The stream reads the clock for a timed event.
//	await ID STREAM OTHER    The stream waits for the operation OTHER.
//	wait ID                  The host waits for an operation.
//	sync                     The host waits for all operations.
//	alloc BYTES, free BYTES, pin BYTES, unpin BYTES, or module BYTES
//	ran ID COLUMNS INSTRUCTIONS LONGEST LOADED COMMON STORED    See struct counts in libcuda/kernel.h.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
)

func main() {
	module := flag.Bool("compile", false, "compile the PTX on standard input, and print the path of the result")
	flag.Parse()
	err := errors.New("usage: standin DIR")
	if *module {
		err = compileModule(os.Stdin, os.Stdout)
	} else if flag.NArg() == 1 {
		err = install(flag.Arg(0))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "standin:", err)
		os.Exit(1)
	}
}
