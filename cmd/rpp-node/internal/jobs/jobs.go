package jobs

// Cmd is 'rpp-node jobs', the group of commands that manage jobs.
type Cmd struct {
	List   listCmd   `cmd:"" default:"withargs" help:"List jobs, newest first."`
	Show   showCmd   `cmd:"" help:"Show the state and details of a job."`
	Watch  watchCmd  `cmd:"" help:"Print each change of a job's state until the job ends."`
	Fetch  fetchCmd  `cmd:"" help:"Download the released proof of a job."`
	Cancel cancelCmd `cmd:"" help:"Cancel your request for a proof."`
	Delete deleteCmd `cmd:"" help:"Delete finished jobs with their proofs and witnesses, to free your disk space."`
}

func (c *Cmd) Help() string {
	return "Without a subcommand, the command lists the jobs. With a job's ID or key instead of a subcommand, it shows that job.\n\n" +
		"Examples:\n  rpp-node jobs\n  rpp-node jobs --circuit mine --state queued --watch\n  rpp-node jobs show 9f2c41d7\n  rpp-node jobs fetch 9f2c41d7 -o mine.proof"
}
