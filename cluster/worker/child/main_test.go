package child

import (
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"testing"
	"time"

	"go.uber.org/goleak"

	"rpp-node/cluster/process/crash"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/platform/memory"
)

// The test binary is its own device process. These variables make it one; the second names
// a file that says how the next task goes wrong, the third is its memory for keys.
const (
	serveVariable = "RPP_TEST_DEVICE_THREADS"
	plantVariable = "RPP_TEST_DEVICE_PLANT"
	keysVariable  = "RPP_TEST_DEVICE_KEYS"
	limitVariable = "RPP_TEST_LIMIT" // the memory limit in bytes
	pulseVariable = "RPP_TEST_PULSE"
)

func TestMain(m *testing.M) {
	threads, err := strconv.Atoi(os.Getenv(serveVariable))
	if err != nil {
		goleak.VerifyTestMain(m)
		return
	}
	crash.Protect()
	plantAtStart()
	device.ServeProfiles()
	debug.SetGCPercent(20) // as the product has it
	in, out := device.NonblockingStdio()
	if err := in.SetReadDeadline(time.Time{}); err != nil { // only what does not block has deadlines
		fmt.Fprintln(os.Stderr, "device: reading blocks a processor:", err)
		return
	}
	keyBytes, _ := strconv.ParseInt(os.Getenv(keysVariable), 10, 64)
	limit, _ := strconv.ParseInt(os.Getenv(limitVariable), 10, 64)
	o := device.Options{Threads: threads, MemoryLimit: limit, KeyCacheBytes: keyBytes, Now: time.Now, OnTaskStart: plant, ReceiveFile: device.ReceiveFile}
	o.AnnouncesPrepare = true
	o.HeartbeatInterval, _ = time.ParseDuration(os.Getenv(pulseVariable))
	if slices.Contains(os.Args, gpuArgument) {
		o.GPU = newPlantedGPU()
		haltOnSignal()
	}
	if err := device.Serve(in, out, o); err != nil {
		fmt.Fprintln(os.Stderr, "device:", err)
	}
}

// A test's process notes these events in files beside the plant file.
const hangsSuffix, haltedSuffix, trimmedSuffix = ".hangs", ".halted", ".trimmed"

func note(suffix string) { _ = os.WriteFile(os.Getenv(plantVariable)+suffix, nil, 0o600) }

// plant goes wrong in the way that the file says.
func plant([]byte) {
	how, _ := os.ReadFile(os.Getenv(plantVariable))
	var size int
	if _, err := fmt.Sscanf(string(how), "map %d", &size); err == nil {
		memory.Put(memory.Get(size / 4 / 10 * 9)) // The proof needs the rest.
	}
	switch string(how) {
	case "panic":
		done := make(chan int)
		go func() { // as a kernel on a worker's goroutine would
			close(done)
			panic("planted kernel fault")
		}()
		<-done
		select {}
	case "mappings":
		for { // touches nothing: the limit is on what is mapped
			memory.Get(16 << 20)
		}
	case "heap":
		var kept [][]byte
		for {
			kept = append(kept, make([]byte, 8<<20))
			kept[len(kept)-1][0] = byte(len(kept))
		}
	case "hang", "deaf":
		note(hangsSuffix)
		select {}
	case "noise":
		fmt.Println("this is not a frame")
	}
}
