/** The runner forces colour in its threads. Commands that tests start must not inherit that. */
delete process.env['FORCE_COLOR'];
