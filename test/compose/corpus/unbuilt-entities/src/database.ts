export const entities = ['dist/**/*-entity.js'];
