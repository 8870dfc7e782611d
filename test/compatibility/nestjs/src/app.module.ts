import { Module } from '@nestjs/common';
import { StockController, StockService } from './stock';

@Module({ controllers: [StockController], providers: [StockService] })
export class AppModule {}
