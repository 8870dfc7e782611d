/** The runner forces colour in its threads. Commands that tests start must not inherit that. */
delete process.env['FORCE_COLOR'];
// On GitHub, commands would add annotations to their output.
delete process.env['GITHUB_ACTIONS'];
