package audit

const (
	// What an event holds at most.
	MaxTextBytes        = 256 // of actor, action and subject each
	MaxDetailCount      = 32
	MaxDetailKeyBytes   = 64
	MaxDetailValueBytes = 1024

	// MaxRecordBytes bounds an encoded record: 48 KiB hold all of the above.
	MaxRecordBytes = 48 << 10

	// MaxScanCount bounds the records of one Scan.
	MaxScanCount = 1000

	// maxGroup bounds the appends that share a sync.
	maxGroup = 64

	// maxPruneCount bounds the records of one Prune, whose IDs must fit into a batch.
	maxPruneCount = 100_000
	// skewMS is how far the times of one shared event can differ between logs.
	skewMS = 60 * 60 * 1000
	// recentMS is the age below which a shared event is always recorded.
	recentMS = 12 * 60 * 60 * 1000
)
