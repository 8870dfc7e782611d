/**
 * Returns the comment that embeds a source map. No line of the build may start with it: Jest would parse it as the build's
 * own source map, and fail to load a linked `orrery/programs`.
 */
export const inlineSourceMap = (map: object): string =>
  `//# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(map)).toString('base64')}`;
