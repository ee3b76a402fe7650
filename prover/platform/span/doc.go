// Package span measures how well a computation can use many cores, on a machine that has few.
//
// The work of a computation is its total CPU time. Its span is the CPU time of its longest chain of
// dependent tasks, so no number of cores can make it more than work/span times faster. A Recorder
// runs the tasks of parallel loops one after another and notes the CPU time of each. The time
// between loops is serial and counts in full. Task.Time then schedules the recorded tasks on any
// number of cores. It is a model: it ignores memory bandwidth, shared caches and clock rates.
//
// The command 'rpp-node bench' and the gates use this package, through device.NewRecorded. It starts
// no goroutines, and reads only the clock that it is given. docs/reference/benchmarks.md#many-cores describes the method.
package span
