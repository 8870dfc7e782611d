export { StockController } from './stock.controller';
export { StockService } from './stock.service';
