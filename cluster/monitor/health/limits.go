package health

import "time"

const (
	// windowSpan and windowCount bound what budgets are judged by.
	windowSpan  = 10 * time.Minute
	windowCount = 1024

	// windowCountMin outcomes are needed before a rate means anything: one failure out
	// of one is not an outage.
	windowCountMin = 20

	// recoveryCount events are remembered.
	recoveryCount = 32

	// messageBytesMax bounds an error's text in a status.
	messageBytesMax = 512

	// staleAfter is when a member's last report says too little about it.
	staleAfter = 30 * time.Second

	// restartGrace is how long a voter that has shut down may stay away before that degrades the cluster.
	restartGrace = 20 * time.Second

	// refusalSpan is how long a refused submission keeps the cluster degraded.
	refusalSpan = 30 * time.Second

	// reportedMax bounds the findings that a node reports about itself.
	reportedMax = 12

	// listedMax bounds the findings of one cause in an assessment, and namedMax the nodes that
	// one reason names. The rest are counted.
	listedMax = 32
	namedMax  = 4

	// statusTimeout bounds how long a status may take to put together.
	statusTimeout = 5 * time.Second

	// writeTimeout bounds how long its reader may take.
	writeTimeout = 30 * time.Second
)
